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
    var transaction = (TransactionObservationContext) context;
    TransactionObservationContext.Committed done = transaction.committed();
    if (done != null) {
      span.tag("varve.transaction.outcome", done.wrote() ? "COMMITTED" : "READ_ONLY");
      span.tag("varve.transaction.attempts", done.attempts());
      span.tag("varve.revision", done.revision());
    }
    TransactionObservationContext.Refused refused = transaction.refused();
    if (refused != null) {
      span.tag("varve.transaction.outcome", refused.code());
      if (refused.isFault()) {
        SpanErrors.mark(span, refused.code());
      }
    }
  }
}
