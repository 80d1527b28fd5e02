package io.varve.commit;

import io.varve.memtable.PreparedWrites;

/**
 * The callbacks of one commit: a last check before it is ordered, and a notice when it is settled.
 */
public interface CommitCallbacks {
  /** The callbacks for a commit that depends on no read. */
  CommitCallbacks BLIND = () -> true;

  /**
   * Whether the commit may still be ordered. Called under the commit lock, so that no other commit
   * comes in between. If it throws, the exception is passed on and the commit is not ordered.
   */
  boolean mayBeOrdered();

  /**
   * Returns the final writes, with the parts filled in that depend on the commit's revision. Called
   * under the commit lock, after {@link #mayBeOrdered}. If this method throws, the commit is not
   * ordered.
   */
  default PreparedWrites complete(PreparedWrites writes, long revision) {
    return writes;
  }

  /**
   * Called once when an ordered commit has become visible or has failed. The call may come from any
   * thread, and comes before the thread that waits for the commit is notified. Must return quickly
   * and not throw.
   */
  default void settled() {}
}
