package io.varve.tracing;

import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.RequestReplyReceiverContext;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

/**
 * A request that is being observed. It has no response while it runs, or if it ends in an
 * exception.
 */
public final class RequestObservationContext
    extends RequestReplyReceiverContext<HttpServletRequest, HttpServletResponse> {
  RequestObservationContext(HttpServletRequest request) {
    super(HttpServletRequest::getHeader, Kind.SERVER);
    setCarrier(request);
  }
}
