package io.varve.jobs;

import io.varve.model.KeyRange;
import io.varve.model.history.RangeMap;
import io.varve.model.history.Retention;
import io.varve.model.history.RetentionPolicy;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.StoreCompaction;
import io.varve.mvcc.StoreRetention;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.prune.PruneResult;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes versions that are no longer needed, and old log records, within a time budget. */
public final class PruneJob implements Job<PruneResult> {
  private static final Logger log = LoggerFactory.getLogger(PruneJob.class);

  /** The usual time for one prune; the next prune resumes its work. */
  public static final Duration BUDGET = Duration.ofSeconds(5);

  private final AtomicReference<@Nullable RetentionPolicy> announced = new AtomicReference<>();
  private final Supplier<MvccStore> store;
  private final JobHistory<PruneResult> history;
  private final Duration budget;

  /** A job that prunes the {@code store} in use, for {@code budget} at a time. */
  public PruneJob(Supplier<MvccStore> store, Duration budget) {
    this.store = store;
    this.history = new JobHistory<>(store, PruneResult.NONE);
    this.budget = budget;
  }

  @Override
  public String name() {
    return "prune";
  }

  @Override
  public PruneResult runOnce() {
    return run(PruneRequest.scheduled(budget));
  }

  /**
   * Prunes on request. A prune of all keys also trims the flushed log, whatever its settings say.
   *
   * @param retention the rule, or null for the retention in force. An explicit rule also applies to
   *     versions that are not flushed yet
   * @param keys the key or the prefix that {@code retention} applies to; the range of all keys
   *     means the keys that have no rule of their own
   * @param dryRun whether to only count what would be removed
   */
  public PruneResult runOnce(@Nullable Retention retention, KeyRange keys, boolean dryRun) {
    if (retention != null) {
      var _ = store.get().flush();
    }
    return run(new PruneRequest(retention, dryRun, budget).withKeys(keys));
  }

  /**
   * Prunes when disk space is short.
   *
   * @param historyBytes how much history under the default rule to give up
   * @param trimsLog whether to trim all of the log that can be trimmed
   */
  PruneResult reclaimSpace(long historyBytes, boolean trimsLog) {
    if (historyBytes > 0) {
      store.get().retention().giveUpHistory(historyBytes);
    }
    return run(trimsLog ? PruneRequest.reclaimingSpace(budget) : PruneRequest.scheduled(budget));
  }

  /**
   * Logs the retention in force, unless it has been logged. In a cluster, the retention can change
   * at run time.
   */
  public void logRetention(StoreRetention retention) {
    RetentionPolicy policy = retention.policy();
    if (!policy.equals(announced.getAndSet(policy))) {
      log.info("Retention in force: {}", describe(policy, retention.maxHistoryBytes()));
    }
  }

  private static String describe(RetentionPolicy policy, long maxBytes) {
    Stream<String> rules =
        policy.byKey().parts().stream()
            .map(RangeMap.Part::value)
            .distinct()
            .map(
                rule ->
                    "%s keep-age %s, keep-versions %s"
                        .formatted(
                            rule.prefix() == null ? "by default" : "for " + rule.prefix(),
                            describe(rule.retention().keepAge()),
                            rule.retention().keepVersions()));
    return rules.collect(Collectors.joining("; "))
        + "; max-history-bytes "
        + describeSize(maxBytes)
        + (policy.maxHistoryBytes() == null ? " (the default for this disk)" : "");
  }

  /**
   * Formats a size as a setting is written, such as {@code 10GB}, rounded down to whole megabytes.
   */
  private static String describeSize(long bytes) {
    if (bytes < 1 << 20) {
      return bytes + "B";
    }
    return bytes % (1 << 30) == 0 ? (bytes >> 30) + "GB" : (bytes >> 20) + "MB";
  }

  /** Formats an age as a setting is written, such as {@code 7d} or {@code 1h30m}. */
  private static String describe(Duration age) {
    long[] parts = {
      age.toDays(), age.toHoursPart(), age.toMinutesPart(), age.toSecondsPart(), age.toMillisPart()
    };
    String[] units = {"d", "h", "m", "s", "ms"};
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < parts.length; i++) {
      if (parts[i] > 0) {
        text.append(parts[i]).append(units[i]);
      }
    }
    return text.isEmpty() ? "0s" : text.toString();
  }

  private PruneResult run(PruneRequest request) {
    return history.record(
        () -> {
          MvccStore now = store.get();
          logRetention(now.retention());
          return now.prune(request);
        },
        request.dryRun() ? null : PruneResult::plus);
  }

  /**
   * The bytes that a compaction may free, which belong to pruned versions, finished jobs, removed
   * idempotency records and removed expiry rows.
   */
  long removedBytes() {
    StoreCompaction compaction = store.get().compaction();
    return stats().work().bytes() + compaction.finishedJobBytes() + compaction.removedMetaBytes();
  }

  /** All prunes since the start; a dry run does not count. */
  public JobTotals<PruneResult> stats() {
    return history.totals();
  }
}
