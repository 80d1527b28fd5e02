package io.varve.tracing;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/**
 * Creates a span for each request, and names the span in the response. If the request has a {@code
 * traceparent} header, the caller's span becomes the parent.
 */
public final class TracingFilter implements Filter {
  /**
   * The response header that names the trace. This header is a W3C proposal, and has the same
   * fields as the request header {@code traceparent}.
   */
  public static final String TRACE_RESPONSE = "traceresponse";

  private final ObservationRegistry observations;

  public TracingFilter(ObservationRegistry observations) {
    this.observations = observations;
  }

  @Override
  public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    var context = new RequestObservationContext((HttpServletRequest) request);
    var httpResponse = (HttpServletResponse) response;
    Observation observation = Observation.start("varve.request", () -> context, observations);
    try (Observation.Scope _ = observation.openScope()) {
      SpanContext span = Span.current().getSpanContext();
      RequestTraceId.set(request, span.getTraceId());
      httpResponse.setHeader(TRACE_RESPONSE, traceResponse(span));
      chain.doFilter(request, response);
      context.setResponse(httpResponse);
    } finally {
      observation.stop();
    }
  }

  private static String traceResponse(SpanContext span) {
    return "00-" + span.getTraceId() + '-' + span.getSpanId() + '-' + span.getTraceFlags().asHex();
  }
}
