package io.varve.model;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The error of a request that was refused or failed. Only {@link StoreErrors} and the other error
 * classes of this package create it, so that the wording stays in one place. The message tells the
 * user what to do; it never contains a value of the store.
 */
public final class StoreException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Other messages may quote keys, which can look like paths. */
  private static final Set<ErrorCode> ABOUT_FILES =
      Set.of(
          ErrorCode.STORAGE_IO,
          ErrorCode.STORAGE_CORRUPTED,
          ErrorCode.STORE_UNAVAILABLE,
          ErrorCode.STORE_LOCKED,
          ErrorCode.CHECKPOINT_DAMAGED,
          ErrorCode.NOT_A_VARVE_STORE,
          ErrorCode.DATA_DIRECTORY_NOT_WRITABLE);

  private final ErrorCode code;
  private final transient Map<String, Object> context;

  StoreException(ErrorCode code, String detail, Map<String, ?> context, @Nullable Throwable cause) {
    super(detail, cause);
    this.code = code;
    this.context = Collections.unmodifiableMap(new LinkedHashMap<>(context));
  }

  public ErrorCode code() {
    return code;
  }

  /**
   * Machine-readable facts, for instance {@code limit} and {@code actual}, in a fixed order. A
   * client gets those that {@code ProblemJson} has as components.
   */
  public Map<String, Object> context() {
    return context;
  }

  /** The message for a client. Unlike {@link #getMessage}, it names no directory of the server. */
  public String detail() {
    return ABOUT_FILES.contains(code) ? PathRedactor.removeFrom(message()) : message();
  }

  private String message() {
    String message = getMessage();
    return message == null ? code.title() : message;
  }

  /**
   * Returns this error with {@code outcome: unknown}, for a call that may have taken effect.
   * Without that, a 503 tells clients that they can repeat the call.
   */
  public StoreException withUnknownOutcome() {
    Map<String, Object> marked = new LinkedHashMap<>(context);
    marked.put("outcome", "unknown");
    return new StoreException(code, message(), marked, this);
  }

  @Override
  @SuppressWarnings("OverrideThrowableToString") // the message is for users, the context for logs
  public String toString() {
    return "StoreException[" + code + "] " + detail() + " " + context;
  }
}
