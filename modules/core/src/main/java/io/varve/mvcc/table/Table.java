package io.varve.mvcc.table;

import io.varve.log.LogRecord;

/**
 * State that a store keeps beside the versions of its keys, and that follows from its log. The
 * store has its tables in one ordered list, which commits, flushes, prunes and the start walk. A
 * table overrides the steps in which it takes part.
 */
public interface Table {
  /**
   * Applies a record that was ordered, replayed or sent by the leader, and is not visible yet.
   * Called under the commit lock, in the order of the log.
   */
  default void apply(LogRecord logged) {}

  /**
   * Adds the rows for the records of a flush. A flush that fails or is cut short by a crash is
   * repeated, so the rows may already exist.
   */
  default void addRows(Flush flush) {}

  /**
   * Writes the rows of the flushes above {@code revision} again, as far as that is possible, after
   * damage has taken them. Called before the log is replayed.
   */
  default void rebuildAbove(long revision) {}

  /** Ends the recovery, after the log has been replayed. */
  default void recover(Recovery recovery) {}

  /**
   * Takes one step in removing the rows of commits that have no version left.
   *
   * @param position 0 at first, and then the result of the step before
   * @return the position of the next step, or 0 at the end
   */
  default long sweep(Sweep sweep, long position) {
    return 0;
  }
}
