package io.varve.tracing;

import io.micrometer.observation.Observation;
import org.jspecify.annotations.Nullable;

/** A single-request transaction that is being observed. */
public final class TransactionObservationContext extends Observation.Context {
  private @Nullable Committed committed;
  private @Nullable Refused refused;

  /**
   * The result of a transaction that succeeded.
   *
   * @param revision the revision of the commit, or of the snapshot if it wrote nothing
   * @param attempts how often it ran
   */
  record Committed(long revision, boolean wrote, int attempts) {}

  /**
   * The result of a transaction that did not succeed.
   *
   * @param isFault whether the server is at fault
   */
  record Refused(String code, boolean isFault) {}

  /** Records that the transaction has committed, or has completed its reads. */
  public void committed(long revision, boolean wrote, int attempts) {
    committed = new Committed(revision, wrote, attempts);
  }

  /** Records that the transaction had no effect, or that its outcome is unknown. */
  public void refused(String code, boolean isFault) {
    refused = new Refused(code, isFault);
  }

  @Nullable Committed committed() {
    return committed;
  }

  @Nullable Refused refused() {
    return refused;
  }
}
