package io.varve.tracing;

import jakarta.servlet.ServletRequest;
import org.jspecify.annotations.Nullable;

/** Holds the trace id of a request, for error responses and the audit log. */
public final class RequestTraceId {
  private static final String ID = RequestTraceId.class.getName() + ".id";

  private RequestTraceId() {}

  /** Returns the id of the trace; null if the request is not traced. */
  public static @Nullable String idOf(ServletRequest request) {
    return (String) request.getAttribute(ID);
  }

  /**
   * Stores the id in the request, since an error response may be written after the span has ended.
   */
  static void set(ServletRequest request, String traceId) {
    request.setAttribute(ID, traceId);
  }
}
