package io.varve.log;

import org.jspecify.annotations.Nullable;

/** Reads a log forward. Used by one thread at a time. */
public interface LogCursor extends AutoCloseable {
  /**
   * The next record, or null if there is none yet; a later call may find one. Throws {@code
   * REVISION_PRUNED} if it was trimmed meanwhile, or is damaged: an open store has the data of
   * every record elsewhere, so its readers treat both alike.
   */
  @Nullable LogRecord next();

  /** The heap that the cursor holds between two calls, if that is more than 64 KiB; otherwise 0. */
  default long bufferBytes() {
    return 0;
  }

  @Override
  void close();
}
