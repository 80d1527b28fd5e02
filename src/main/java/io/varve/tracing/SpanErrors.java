package io.varve.tracing;

import io.micrometer.tracing.Span;
import io.micrometer.tracing.otel.bridge.OtelSpan;
import io.opentelemetry.api.trace.StatusCode;

/** Marks spans as failed. */
final class SpanErrors {
  private SpanErrors() {}

  /** Marks a span as failed, but omits the exception, whose text could leak keys. */
  static void mark(Span span, String type) {
    span.tag("error.type", type);
    OtelSpan.toOtel(span).setStatus(StatusCode.ERROR);
  }
}
