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

/** Counts the writes of the log and times its syncs, and passes every event on. */
public final class MeteredListener implements MvccListener {
  private static final Logger log = LoggerFactory.getLogger(MeteredListener.class);

  private final MvccListener next;
  private final Counter written;
  private final Timer syncs;
  private final DistributionSummary groupCommits;
  private final DistributionSummary groupBytes;

  public MeteredListener(MvccListener next, MeterRegistry registry) {
    this.next = next;
    this.written =
        Counter.builder("varve.wal")
            .baseUnit("bytes")
            .description("What was written to the log")
            .register(registry);
    this.syncs =
        Timer.builder("varve.wal.sync.duration")
            .description("Time until the log was on stable storage, with what was written to it")
            .serviceLevelObjectives(Buckets.ofPhases())
            .register(registry);
    this.groupCommits =
        DistributionSummary.builder("varve.commit.group.size")
            .description("Commits that one write of the log carries")
            .serviceLevelObjectives(Buckets.ofCounts())
            .register(registry);
    this.groupBytes =
        DistributionSummary.builder("varve.commit.group.bytes")
            .description("Bytes that one write of the log carries")
            .serviceLevelObjectives(Buckets.ofBytes())
            .register(registry);
  }

  @Override
  public void logWritten(int commits, long bytes) {
    note(
        () -> {
          groupCommits.record(commits);
          groupBytes.record((double) bytes);
          written.increment((double) bytes);
        });
    next.logWritten(commits, bytes);
  }

  @Override
  public void logSynced(long nanos) {
    note(() -> syncs.record(nanos, TimeUnit.NANOSECONDS));
    next.logSynced(nanos);
  }

  private static void note(Runnable record) {
    try {
      record.run();
    } catch (RuntimeException e) {
      log.warn("The work of the log could not be noted.", e); // the work itself has not failed
    }
  }

  @Override
  public void flushNeeded() {
    next.flushNeeded();
  }

  @Override
  public void passedDamage(String warning) {
    next.passedDamage(warning);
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
