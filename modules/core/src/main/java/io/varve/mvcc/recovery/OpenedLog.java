package io.varve.mvcc.recovery;

import io.varve.log.CommitLog;
import io.varve.log.file.LogDirectory;
import io.varve.log.segment.LogThreads;

/**
 * The log of a store that is being opened.
 *
 * @param log takes commits unless the plan says that the store is read-only
 * @param threads the threads of the log, which end after the log is closed
 * @param claim keeps other stores out until the threads have ended
 * @param plan how the store is recovered
 */
public record OpenedLog(
    CommitLog log, LogThreads threads, LogDirectory.Claim claim, RecoveryPlan plan)
    implements AutoCloseable {
  /** Closes the log, ends its threads, and releases the claim. */
  @Override
  public void close() {
    try (claim;
        threads) {
      log.close();
    }
  }
}
