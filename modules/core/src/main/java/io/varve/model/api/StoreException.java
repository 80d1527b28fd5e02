package io.varve.model.api;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reports that the store has refused a request, or that a request has failed. Use {@link #code} to
 * tell errors apart, because the wording of the message can change between versions. The message
 * says what happened and what to do, and never contains a stored value.
 */
public final class StoreException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ErrorCode code;
  private final String detail;
  private final transient Map<String, Object> context;

  /** Creates an error. {@code detail} is the form of {@code message} for remote clients. */
  public StoreException(
      ErrorCode code,
      String message,
      String detail,
      Map<String, ?> context,
      @Nullable Throwable cause) {
    super(message, cause);
    this.detail = detail;
    this.code = code;
    this.context = Collections.unmodifiableMap(new LinkedHashMap<>(context));
  }

  /** Returns the code that identifies the kind of error. */
  public ErrorCode code() {
    return code;
  }

  /**
   * Returns machine-readable facts about the error, such as {@code limit} and {@code actual}. The
   * map is unmodifiable, and its entries have a fixed order. The entry {@code outcome=unknown}
   * means that the failed write may have taken effect. The HTTP API includes the entries that it
   * documents in its error responses.
   */
  public Map<String, Object> context() {
    return context;
  }

  /**
   * Returns the message in a form that is safe to send to a remote client. Unlike {@link
   * #getMessage}, the result reveals neither the directories of the store nor its size.
   */
  public String detail() {
    return detail;
  }

  /**
   * Returns a copy of this error whose context contains {@code outcome=unknown}. The store uses the
   * copy for a call that may have taken effect, because a client assumes that it can safely repeat
   * a call after HTTP status 503 without this entry.
   */
  public StoreException withUnknownOutcome() {
    Map<String, Object> marked = new LinkedHashMap<>(context);
    marked.put("outcome", "unknown");
    String message = getMessage() == null ? code.title() : getMessage();
    return new StoreException(code, message, detail, marked, this);
  }

  @Override
  @SuppressWarnings("OverrideThrowableToString") // the message is for users, the context for logs
  public String toString() {
    return "StoreException[" + code + "] " + detail() + " " + context;
  }
}
