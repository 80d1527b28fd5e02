package io.varve.tracing;

import jakarta.servlet.ServletRequest;
import org.jspecify.annotations.Nullable;

/** The trace that a request is part of. */
public final class RequestTraceId {
  private static final String ID = RequestTraceId.class.getName() + ".id";

  private RequestTraceId() {}

  /** Returns the id of the trace; null if the request is not traced. */
  public static @Nullable String idOf(ServletRequest request) {
    return (String) request.getAttribute(ID);
  }

  /** Notes the id for longer than the span lasts, since an error may be answered after it. */
  static void set(ServletRequest request, String traceId) {
    request.setAttribute(ID, traceId);
  }
}
