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
    this.written =
        Counter.builder("varve.wal")
            .baseUnit("bytes")
            .description("Bytes written to the commit log")
            .register(registry);
    this.syncs =
        Timer.builder("varve.wal.sync.duration")
            .description("Time to write and sync a batch of the commit log")
            .serviceLevelObjectives(HistogramBounds.ofPhases())
            .register(registry);
    this.batchCommits =
        DistributionSummary.builder("varve.commit.batch.size")
            .description("Commits per batch of the commit log")
            .serviceLevelObjectives(HistogramBounds.ofCounts())
            .register(registry);
    this.batchBytes =
        DistributionSummary.builder("varve.commit.batch.bytes")
            .description("Bytes per batch of the commit log")
            .serviceLevelObjectives(HistogramBounds.ofBytes())
            .register(registry);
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
