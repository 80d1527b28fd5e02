package io.varve.mvcc;

import io.varve.model.Revision;

/**
 * Receives the events of a store. Called on the thread that causes them, so it must return at once.
 */
public interface MvccListener {
  MvccListener NONE = new MvccListener() {};

  /** The memtables have reached a flush threshold. */
  default void flushNeeded() {}

  /** Records were written to the log as one batch, which takes {@code bytes} there. */
  default void logWritten(int commits, long bytes) {}

  /** The log was synced, alone or after a write; that took {@code nanos}. */
  default void logSynced(long nanos) {}

  /** Damage was found that loses no commit; {@code warning} describes it. */
  default void harmlessDamage(String warning) {}

  /** Writes are refused from now on. */
  default void becameReadOnly(String reason, Throwable cause) {}

  /** A step of opening the store again failed; the attempt continues. */
  default void reopening(String event, Throwable cause) {}

  /** The store was opened again, at this revision. */
  default void reopened(Revision revision) {}
}
