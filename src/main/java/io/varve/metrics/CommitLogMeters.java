package io.varve.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.varve.model.Revision;
import io.varve.mvcc.MvccListener;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the writes of the commit log, times its syncs, and forwards every event. */
public final class CommitLogMeters implements MvccListener {
  private static final Logger log = LoggerFactory.getLogger(CommitLogMeters.class);

  private final MvccListener next;
  private final Counter written;
  private final Timer syncs;
  private final DistributionSummary batchCommits;
  private final DistributionSummary batchBytes;

  public CommitLogMeters(MvccListener next, MeterRegistry registry) {
    this.next = next;
    var meters = new Meters(registry);
    written = meters.bytes().counter("varve.wal", "Bytes written to the commit log");
    syncs =
        meters.timer(
            "varve.wal.sync.duration",
            "Time to write and sync a batch of the commit log",
            HistogramBounds.ofPhases());
    batchCommits =
        meters.summary(
            "varve.commit.batch.size",
            "Commits per batch of the commit log",
            HistogramBounds.ofCounts());
    batchBytes =
        meters.summary(
            "varve.commit.batch.bytes",
            "Bytes per batch of the commit log",
            HistogramBounds.ofBytes());
  }

  @Override
  public void logWritten(int commits, long bytes) {
    recordSafely(
        () -> {
          batchCommits.record(commits);
          batchBytes.record((double) bytes);
          written.increment((double) bytes);
        });
    next.logWritten(commits, bytes);
  }

  @Override
  public void logSynced(long nanos) {
    recordSafely(() -> syncs.record(nanos, TimeUnit.NANOSECONDS));
    next.logSynced(nanos);
  }

  private static void recordSafely(Runnable record) {
    try {
      record.run();
    } catch (RuntimeException e) {
      log.warn("Cannot update the metrics of the commit log; commits are not affected.", e);
    }
  }

  @Override
  public void flushNeeded() {
    next.flushNeeded();
  }

  @Override
  public void harmlessDamage(String warning) {
    next.harmlessDamage(warning);
  }

  @Override
  public void becameReadOnly(String reason, Throwable cause) {
    next.becameReadOnly(reason, cause);
  }

  @Override
  public void reopening(String event, Throwable cause) {
    next.reopening(event, cause);
  }

  @Override
  public void reopened(Revision revision) {
    next.reopened(revision);
  }
}
