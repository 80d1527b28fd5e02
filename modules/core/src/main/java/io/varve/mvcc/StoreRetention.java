package io.varve.mvcc;

import io.varve.clock.ClockGap;
import io.varve.commit.MetadataChange;
import io.varve.log.LogRecord;
import io.varve.log.LogReplication;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.api.StoreException;
import io.varve.model.history.Cutoff;
import io.varve.model.history.PruneOrder;
import io.varve.model.history.RangeMap;
import io.varve.model.history.Retention;
import io.varve.model.history.RetentionPolicy;
import io.varve.model.history.RetentionState;
import io.varve.model.history.RetentionStatus;
import io.varve.model.history.SafePoints;
import io.varve.mvcc.prune.HistorySizeLimit;
import io.varve.mvcc.prune.LogTrimPolicy;
import io.varve.mvcc.prune.PruneProgress;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.prune.PruneRule;
import io.varve.mvcc.prune.Pruner;
import io.varve.mvcc.prune.RetentionTable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The retention of one open store. Puts the settings in force, turns the policy into the rules that
 * flush and prune apply, and tells how far the history reaches. Thread-safe.
 */
public final class StoreRetention {
  /*
   * A standalone store computes its cutoffs when it needs them. In a cluster only the leader does,
   * and logs them together with the policy, so that no store drops a version by its own settings,
   * clock or disk.
   */

  /** How much recent log a requested prune keeps for watchers, unless keep-age is shorter. */
  private static final Duration LOG_AGE_ON_REQUEST = Duration.ofMinutes(5);

  private final StoreParts parts;
  private final RetentionTable logged;

  private final AtomicLong giveUpBytes = new AtomicLong();
  private final AtomicBoolean wasAskedToGiveUp = new AtomicBoolean();

  /** Under the default rule, what was superseded up to this revision counts as old enough. */
  private final AtomicLong agedUpTo = new AtomicLong();

  private volatile boolean wasShortened;
  private volatile long backlogBytes;

  /**
   * The rules of the last scheduled prune, which continues until it is complete. Writers must not
   * wait for a higher cutoff that no prune is working on.
   */
  private volatile RangeMap<PruneRule> scheduledRules = RangeMap.of(new PruneRule(1, Cutoff.NONE));

  private volatile long defaultMaxBytes = RetentionPolicy.DEFAULT_MAX_HISTORY_BYTES;

  /**
   * The cutoffs by size of a standalone store, whose policy does not change; null until the store
   * is open.
   */
  private volatile @Nullable List<Cutoff> ownCutoffs;

  StoreRetention(StoreParts parts) {
    this.parts = parts;
    this.logged = parts.logged;
  }

  /**
   * Allows versions to be pruned from now on. Nothing may be pruned until the log is replayed,
   * because a later record may add a hold or a longer retention rule.
   */
  void recover(boolean isWritable) {
    if (isWritable) {
      applySettings();
    }
    ownCutoffs =
        values(
            parts.pruneProgress.sizes(policy().byKey().withValues(_ -> 0L)),
            size -> new Cutoff(0, size.removedTo()));
  }

  /** The logged policy of retention. */
  public RetentionPolicy policy() {
    return logged.inForce().policy();
  }

  /** For each key, the oldest revision that can be read without a hold. */
  public SafePoints safePoints() {
    return parts.registry.safePoints();
  }

  /**
   * The limit on the bytes of history that is in force, which is the limit of the policy or else
   * the default.
   */
  public long maxHistoryBytes() {
    return maxBytes(policy());
  }

  /** Sets the bound on the bytes of history that applies if the policy sets no limit. */
  public void setDefaultMaxHistoryBytes(long bytes) {
    defaultMaxBytes = bytes;
  }

  /**
   * Until the store closes, treats what was superseded up to {@code revision} under the default
   * rule as older than any keep-age. Only for a standalone store, because nothing is logged.
   */
  public void ageUpTo(Revision revision) {
    agedUpTo.accumulateAndGet(revision.value(), Math::max);
  }

  /**
   * Lets the next prune remove about the given number of bytes of the oldest history under the
   * default rule, whatever its age, from the ranges that a size limit would shorten. In a cluster,
   * this call has an effect only on the leader, when the leader logs its next cutoffs.
   */
  public void giveUpHistory(long bytes) {
    giveUpBytes.set(bytes);
    wasAskedToGiveUp.set(bytes > 0);
  }

  /**
   * Logs the settings that differ from the policy. In a cluster, settings that would keep less wait
   * until all members have them.
   */
  void applySettings() {
    parts.holds.betweenChanges(
        () -> {
          RetentionState state = logged.newest();
          RetentionPolicy wanted = parts.settings.history().retention().over(state.policy());
          LogReplication cluster = parts.settings.logs().replication();
          if (!wanted.equals(state.policy())
              && (cluster == null
                  || wanted.keepsAllOf(state.policy())
                  || cluster.membersAgreeOnRetention())) {
            log(state.with(wanted).with(values(wanted.byKey(), _ -> Cutoff.NONE)));
          }
        });
  }

  private void log(RetentionState state) {
    logged.write(state, parts.metadataLog);
  }

  /** The rules that a flush or prune applies now. */
  RangeMap<PruneRule> rules() {
    RetentionState state = logged.inForce();
    RangeMap<RetentionPolicy.Applied> byKey = state.policy().byKey();
    List<Cutoff> cutoffs = cutoffs(state);
    return byKey.withValues(
        i ->
            new PruneRule(byKey.parts().get(i).value().retention().keepVersions(), cutoffs.get(i)));
  }

  private List<Cutoff> cutoffs(RetentionState state) {
    RangeMap<RetentionPolicy.Applied> byKey = state.policy().byKey();
    List<Cutoff> own = ownCutoffs;
    if (own == null) {
      return values(byKey, _ -> Cutoff.NONE);
    }
    if (!parts.settings.isReplica()) {
      return aged(byKey, own);
    }
    long ofAll = state.safePoints().lowest(KeyRange.ALL);
    return state.cutoffs().isEmpty()
        ? values(
            byKey,
            rule -> new Cutoff(Math.min(ofAll, surelyOlderThan(rule.retention().keepAge())), 0))
        : state.cutoffs();
  }

  /** Returns the current cutoffs by age, combined with the cutoffs by size of {@code before}. */
  private List<Cutoff> aged(RangeMap<RetentionPolicy.Applied> byKey, List<Cutoff> before) {
    List<Long> byAge =
        values(
            byKey,
            rule ->
                Math.max(
                    surelyOlderThan(rule.retention().keepAge()),
                    rule.prefix() == null ? agedUpTo.get() : 0));
    return IntStream.range(0, byAge.size())
        .mapToObj(i -> new Cutoff(byAge.get(i), before.get(i).bySize()))
        .toList();
  }

  private List<Cutoff> limited(RetentionPolicy policy, List<Cutoff> cutoffs, long flushed) {
    long giveUp = giveUpBytes.getAndSet(0);
    long upTo =
        giveUp > 0 ? flushed : Math.min(flushed, olderThan(RetentionPolicy.MIN_AGE_BY_SIZE));
    return sizeLimit(policy, upTo).apply(policy.byKey(), cutoffs, giveUp);
  }

  private HistorySizeLimit sizeLimit(RetentionPolicy policy, long upTo) {
    return new HistorySizeLimit(
        parts.pruneProgress, maxBytes(policy), policy.maxHistoryBytes() != null, upTo);
  }

  /** Updates {@link #backlogBytes} after a flush or a prune. Called by one thread at a time. */
  void measureBacklog() {
    RetentionPolicy policy = policy();
    try {
      backlogBytes = sizeLimit(policy, 0).backlogBytes(policy.byKey(), scheduledRules);
    } catch (StoreException _) {
      // An estimate must not fail a flush. Prune reads the same rows, and reports the error.
      backlogBytes = 0;
    }
  }

  /**
   * Returns the bytes by which history exceeds its size limit because prune has not removed them
   * yet, as of the last flush or prune. While the size limit decides what is pruned, that includes
   * the pruned versions that a compaction has not freed yet, above half of the limit. Reads
   * nothing.
   */
  public long pruneBacklogBytes() {
    boolean isAtLimit =
        scheduledRules
            .valuesIn(KeyRange.ALL)
            .anyMatch(rule -> rule.cutoff().bySize() > rule.cutoff().byAge());
    long uncompacted = parts.garbage.backlogBytes() - maxHistoryBytes() / 2;
    return backlogBytes + (isAtLimit ? Math.max(0, uncompacted) : 0);
  }

  private long maxBytes(RetentionPolicy policy) {
    return Objects.requireNonNullElse(policy.maxHistoryBytes(), defaultMaxBytes);
  }

  /** Returns the last revision that has this age even if the clock was ahead at the start. */
  private long surelyOlderThan(Duration age) {
    return parts.times.lastRevisionAt(
        ClockGap.of(parts.clock).ago(age.toMillis(), parts.clock.millis()));
  }

  private long olderThan(Duration age) {
    return parts.times.lastRevisionAt(parts.clock.millis() - age.toMillis());
  }

  /**
   * Returns the prune order of a request, or null if the request has no rule of its own. In a
   * cluster, this method logs the order and waits until it is durable, and throws {@code
   * STORE_UNAVAILABLE} on a follower.
   */
  @Nullable PruneOrder order(PruneRequest request, long flushed) {
    Retention rule = request.retention();
    if (rule == null) {
      return null;
    }
    KeyRanges keys = KeyRanges.of(policy().keysPrunedFor(request.prefix()).within(request.keys()));
    long cutoff = Math.min(flushed, Math.max(olderThan(rule.keepAge()), agedUpTo.get()));
    if (!parts.settings.isReplica() || request.dryRun()) {
      return new PruneOrder(0, request.prefix(), keys, rule.keepVersions(), cutoff, flushed);
    }
    parts.holds.betweenChanges(
        () -> {
          RetentionState state = logged.newest();
          long number = state.orders().isEmpty() ? 1 : state.orders().getLast().number() + 1;
          var order =
              new PruneOrder(number, request.prefix(), keys, rule.keepVersions(), cutoff, flushed);
          log(state.with(cutoffs(state)).with(order));
        });
    return null;
  }

  /**
   * Logs an erasure of the versions in {@code range} that were superseded up to {@code upTo}, and
   * returns the revision of the erasure once it is durable. A cluster first logs that no later hold
   * may keep these versions.
   */
  long orderErasure(KeyRange range, long upTo) {
    AtomicLong ordered = new AtomicLong();
    parts.holds.betweenChanges(
        () -> {
          if (parts.settings.isReplica()) {
            RetentionState state = logged.newest();
            SafePoints raised = state.safePoints().raise(range, upTo);
            log(new RetentionState(state.policy(), cutoffs(state), raised, state.orders()));
          }
          ordered.set(
              parts.metadataLog.write(
                  MetadataChange.withExtraBytes(
                      Math.toIntExact(range.heapBytes()),
                      (revision, previous, timeMs) ->
                          new LogRecord.ErasureOrder(revision, previous, timeMs, range, upTo))));
        });
    return ordered.get();
  }

  /**
   * Decides which rules and orders a prune applies. {@code order} is the order of the request.
   * Called by one thread at a time.
   */
  Pruner.Work plan(PruneRequest request, @Nullable PruneOrder order, long flushed) {
    RetentionState state = logged.inForce();
    if (!parts.settings.isReplica() && !request.dryRun()) {
      ownCutoffs = limited(state.policy(), cutoffs(state), flushed);
    }
    Duration keepAge =
        Objects.requireNonNullElse(request.retention(), state.policy().defaultRetention())
            .keepAge();
    long logUpTo = Math.max(olderThan(keepAge), olderThan(LOG_AGE_ON_REQUEST));
    List<PruneOrder> ofCluster = parts.settings.isReplica() ? state.orders() : List.of();
    RangeMap<PruneRule> rules = rules();
    if (request.log() == LogTrimPolicy.BY_SETTINGS) {
      scheduledRules = rules;
    }
    return new Pruner.Work(
        state.policy(),
        rules,
        order == null ? ofCluster : List.of(order),
        Math.max(logUpTo, agedUpTo.get()),
        maxBytes(state.policy()),
        wasAskedToGiveUp.getAndSet(false) && request.log() == LogTrimPolicy.FLUSHED);
  }

  /**
   * Logs higher cutoffs, if there are any, and waits for the cluster. Used while the store leads.
   *
   * @param oldestRead the oldest revision that is being read in the cluster
   */
  void raiseCutoffs(long oldestRead, long flushed) {
    applySettings();
    parts.holds.betweenChanges(
        () -> {
          RetentionState state = logged.newest();
          RangeMap<RetentionPolicy.Applied> byKey = state.policy().byKey();
          List<Cutoff> before = cutoffs(state);
          List<Cutoff> wanted = limited(state.policy(), aged(byKey, before), flushed);
          List<Cutoff> raised =
              IntStream.range(0, before.size())
                  .mapToObj(i -> raise(before.get(i), wanted.get(i), oldestRead))
                  .toList();
          if (!raised.equals(before)) {
            log(state.with(raised));
          }
        });
  }

  /**
   * Returns the raised cutoff of one range. The cutoff does not pass the oldest reader, if that
   * reader can still read the range. The cutoff also does not pass the last commit, because
   * metadata records create no history.
   */
  private Cutoff raise(Cutoff before, Cutoff wanted, long oldestRead) {
    Cutoff allowed =
        wanted
            .atMost(logged.lastCommit())
            .atMost(oldestRead >= before.highest() ? oldestRead : Long.MAX_VALUE);
    return new Cutoff(
        Math.max(before.byAge(), allowed.byAge()), Math.max(before.bySize(), allowed.bySize()));
  }

  /**
   * Returns the retention in force, and how far history reaches. Takes a few seeks for each range.
   */
  public RetentionStatus status() {
    parts.state.requireNotClosed();
    RetentionPolicy policy = policy();
    RangeMap<RetentionPolicy.Applied> byKey = policy.byKey();
    List<RetentionStatus.Range> ranges = new ArrayList<>();
    RangeMap<PruneRule> rules = rules();
    RangeMap<PruneProgress.Size> sizes =
        parts.pruneProgress.sizes(
            rules.withValues(i -> rules.parts().get(i).value().cutoff().bySize()));
    for (RangeMap.Part<RetentionPolicy.Applied> part : byKey.parts()) {
      PruneProgress.Size size = sizes.get(part.range().first());
      long oldest = safePoints().highest(part.range());
      boolean isShortened =
          Math.min(oldest, size.removedTo()) > olderThan(part.value().retention().keepAge());
      Instant time = oldest == 0 ? null : parts.times.timeOf(oldest);
      ranges.add(
          new RetentionStatus.Range(
              part.range(), part.value(), new Revision(oldest), time, size.bytes(), isShortened));
    }
    wasShortened = ranges.stream().anyMatch(RetentionStatus.Range::isShortened);
    return new RetentionStatus(policy, maxBytes(policy), ranges);
  }

  /**
   * Whether the last {@link #status} has found history shortened because of its size limit. Reads
   * nothing.
   */
  public boolean wasHistoryShortened() {
    return wasShortened;
  }

  private static <V, T> List<T> values(RangeMap<V> ranges, Function<V, T> of) {
    return ranges.valuesIn(KeyRange.ALL).map(of).toList();
  }
}
