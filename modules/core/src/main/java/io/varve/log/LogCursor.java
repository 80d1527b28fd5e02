package io.varve.log;

import org.jspecify.annotations.Nullable;

/** Reads a log forward. Used by one thread at a time. */
public interface LogCursor extends AutoCloseable {
  /**
   * Returns the next record, or null if there is none yet; a later call may find a new record.
   * Throws {@code REVISION_PRUNED} if the record was trimmed or is damaged. Readers treat the two
   * cases alike, because an open store also has the data of every record outside the log.
   */
  @Nullable LogRecord next();

  /** The heap that the cursor holds between two calls, or 0 if the cursor holds at most 64 KiB. */
  default long bufferBytes() {
    return 0;
  }

  @Override
  default void close() {}
}
