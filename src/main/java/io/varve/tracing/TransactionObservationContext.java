package io.varve.tracing;

import io.micrometer.observation.Observation;
import io.micrometer.tracing.Span;
import java.util.function.Consumer;

/** A single-request transaction that is being observed. */
public final class TransactionObservationContext extends Observation.Context {
  private static final String OUTCOME = "varve.transaction.outcome";

  private Consumer<Span> tags = _ -> {};

  /**
   * Records that the transaction has committed, or has completed its reads.
   *
   * @param revision the revision of the commit, or of the snapshot if it wrote nothing
   */
  public void committed(long revision, boolean wrote, int attempts) {
    tags =
        span ->
            span.tag(OUTCOME, wrote ? "COMMITTED" : "READ_ONLY")
                .tag("varve.transaction.attempts", attempts)
                .tag("varve.revision", revision);
  }

  /** Records that the transaction had no effect, or that its outcome is unknown. */
  public void refused(String code, boolean isServerAtFault) {
    tags =
        span -> {
          span.tag(OUTCOME, code);
          if (isServerAtFault) {
            SpanErrors.mark(span, code);
          }
        };
  }

  void tag(Span span) {
    tags.accept(span);
  }
}
