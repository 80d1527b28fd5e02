package io.varve.log;

/** Receives the events of a log. Called by the threads that cause them; must return quickly. */
public interface LogListener {
  LogListener NONE = new LogListener() {};

  /** Records were written as one batch, which takes {@code bytes} in the log. */
  default void written(int records, long bytes) {}

  /** The written records are on stable storage. The sync took {@code nanos} nanoseconds. */
  default void synced(long nanos) {}

  /**
   * A reader has found the records above {@code after} and up to {@code upTo} damaged or missing,
   * in or after {@code segment}. Called again for each reader that needs one of them.
   */
  default void damaged(String segment, long after, long upTo) {}

  /** The log may have capacity for more records; see {@link CommitLog#hasCapacity}. */
  default void capacityAvailable() {}
}
