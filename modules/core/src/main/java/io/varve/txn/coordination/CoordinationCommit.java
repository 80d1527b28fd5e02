package io.varve.txn.coordination;

import io.varve.backpressure.WriteAdmission;
import io.varve.commit.CommitTicket;
import io.varve.log.Write;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The part of a commit that concerns locks and queues. Used by the committing thread. */
public final class CoordinationCommit {

  private final DraftRunner drafts;
  private final WriteAdmission.Coordination demand;
  private final Predicate<Draft> plan;

  /** Orders a commit with the given rows. Returns null if the commit was not ordered. */
  public interface Ordering {
    @Nullable CommitTicket order(List<Write> rows) throws InterruptedException;
  }

  CoordinationCommit(
      DraftRunner drafts, WriteAdmission.Coordination demand, Predicate<Draft> plan) {
    this.drafts = drafts;
    this.demand = demand;
    this.plan = plan;
  }

  /** Returns what this part asks of the disk. */
  public WriteAdmission.Coordination demand() {
    return demand;
  }

  /**
   * Computes the rows, and orders the commit before any other commit can change a lock or a queue.
   * Returns null if the commit is no longer possible, or if {@code ordering} has refused it.
   */
  public @Nullable CommitTicket order(Ordering ordering) {
    return drafts.order(plan, ordering);
  }
}
