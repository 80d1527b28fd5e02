package io.varve.commit;

import io.varve.memtable.PreparedWrites;
import org.jspecify.annotations.Nullable;

/**
 * The callbacks of one commit: a last check before it is ordered, and a notice when it is settled.
 */
public interface CommitCallbacks {
  /** A commit that depends on nothing read. */
  CommitCallbacks BLIND = () -> true;

  /**
   * Whether the commit may still be ordered. Called under the commit lock, so that no other commit
   * comes in between. If it throws, the exception is passed on and the commit is not ordered.
   */
  boolean mayBeOrdered();

  /**
   * Returns the writes with whatever depends on their revision. Called under the commit lock, after
   * {@link #mayBeOrdered}. If it throws, the commit is not ordered.
   */
  default PreparedWrites complete(PreparedWrites writes, long revision) {
    return writes;
  }

  /**
   * Called once when an ordered commit is visible or has failed. Any thread may call it, before the
   * one that waits for the commit learns of that. Must return quickly and not throw.
   */
  default void settled() {}

  /**
   * Returns what reports an unknown outcome in place of the committing thread, or null. With a
   * stand-in, that thread may write and sync the log itself, so it must call {@link
   * CommitTicket#await} next. See {@link DeferredWrite}.
   */
  default @Nullable Runnable standIn() {
    return null;
  }
}
