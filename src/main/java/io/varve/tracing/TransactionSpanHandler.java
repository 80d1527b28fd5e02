package io.varve.tracing;

import io.micrometer.observation.Observation;
import io.micrometer.tracing.Span;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;

/** Creates the span of a transaction. */
public final class TransactionSpanHandler extends DefaultTracingObservationHandler {
  public TransactionSpanHandler(Tracer tracer) {
    super(tracer);
  }

  @Override
  public boolean supportsContext(Observation.Context context) {
    return context instanceof TransactionObservationContext;
  }

  @Override
  public void tagSpan(Observation.Context context, Span span) {
    ((TransactionObservationContext) context).tag(span);
  }
}
