package io.varve.commit;

import io.varve.log.LogRecord;

/** Receives the events of a {@link CommitPipeline}. */
public interface CommitObserver {
  /** A record is in a memtable and not visible yet. Called under the commit lock, in order. */
  void ordered(LogRecord logged);

  /** Unflushed data has reached the size at which a flush is due. Must return quickly. */
  void flushNeeded();

  /** The pipeline accepts no more commits, because the content of the log is uncertain. */
  void failed(String reason, Throwable cause);
}
