package io.varve.client.internal.http;

import io.varve.client.VarveException;
import java.io.IOException;
import java.net.ConnectException;

/** The reason why the {@link FailureDetector} has aborted an exchange. */
public final class SilentNodeException extends IOException {
  private static final long serialVersionUID = 1L;

  SilentNodeException(String baseUri) {
    super("The node at " + baseUri + " has fallen silent, while the cluster responds elsewhere.");
  }

  /** Returns whether an attempt has failed because its node was silent. */
  public static boolean hasCaused(VarveException failure) {
    Throwable cause = failure.getCause();
    return (cause instanceof ConnectException ? cause.getCause() : cause)
        instanceof SilentNodeException;
  }
}
