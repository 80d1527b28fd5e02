package io.varve.log;

import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import java.util.concurrent.CompletionException;

/** Turns failures of a log into the exceptions of the store. */
public final class LogErrors {
  private LogErrors() {}

  public static RuntimeException of(String operation, Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    return cause instanceof StoreException known
        ? known
        : StoreErrors.io(operation, String.valueOf(cause.getMessage()), cause);
  }
}
