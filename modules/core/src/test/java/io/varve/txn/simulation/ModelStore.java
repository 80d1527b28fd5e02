package io.varve.txn.simulation;

import io.varve.log.Write;
import io.varve.model.Entry;
import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.RevisionKey;
import io.varve.model.Value;
import io.varve.model.history.Attribution;
import io.varve.model.history.Change;
import io.varve.model.history.Cutoff;
import io.varve.model.history.RangeMap;
import io.varve.model.history.Retention;
import io.varve.model.history.RetentionPolicy;
import io.varve.model.history.SafePoints;
import io.varve.mvcc.idempotency.CommittedIdempotencyRecord;
import io.varve.mvcc.prune.PruneRule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a store must answer: every commit ever made and not lost, and which versions of it
 * maintenance may have taken away. Slow and simple on purpose.
 */
final class ModelStore {
  /** What every appended key begins with, and no other. */
  static final Key APPENDED = Key.of("log/");

  /**
   * A commit: when it was made, what it wrote, empty for a delete, and what is stored of it. The
   * keys that were there in the ranges that it deleted are among its writes.
   */
  record ModelCommit(
      long revision,
      long timeMs,
      Map<Key, Optional<Value>> writes,
      List<IdempotencyRecord> idempotencyRecords,
      List<KeyRange> deletedRanges,
      @Nullable Attribution attribution) {
    ModelCommit(
        long revision,
        long timeMs,
        Map<Key, Optional<Value>> writes,
        List<IdempotencyRecord> records) {
      this(revision, timeMs, writes, records, List.of(), null);
    }

    /** How many keys it wrote one by one. */
    long singleWrites() {
      return writes.entrySet().stream()
          .filter(
              write ->
                  write.getValue().isPresent()
                      || deletedRanges.stream().noneMatch(range -> range.contains(write.getKey())))
          .count();
    }

    /** Whether those conflict with it who have read or written a key, there or not. */
    boolean touches(Key key) {
      return writes.containsKey(key)
          || deletedRanges.stream().anyMatch(deleted -> deleted.contains(key));
    }

    /** The same for a range. */
    boolean touches(KeyRange range) {
      return writes.keySet().stream().anyMatch(range::contains)
          || deletedRanges.stream().anyMatch(range::overlaps);
    }

    /** Keys that were appended get the revision. */
    ModelCommit at(long known) {
      Map<Key, Optional<Value>> placed = new TreeMap<>();
      writes.forEach(
          (key, value) ->
              placed.put(
                  isPending(key) && value.isPresent() ? RevisionKey.at(key, known) : key, value));
      return new ModelCommit(known, timeMs, placed, idempotencyRecords, deletedRanges, attribution);
    }

    /** A revert may put a key that an earlier commit has generated. */
    private static boolean isPending(Key key) {
      return key.startsWith(APPENDED) && key.equals(RevisionKey.at(key, RevisionKey.PENDING));
    }

    /** A record that changes something other than keys, and is no commit. */
    static ModelCommit ofState(long revision, long timeMs) {
      return new ModelCommit(revision, timeMs, Map.of(), List.of());
    }

    boolean isOfState() {
      return writes.isEmpty() && idempotencyRecords.isEmpty();
    }

    /** Heap bytes that the store estimates for it. */
    long memTableBytes() {
      long bytes = idempotencyRecords.stream().mapToLong(IdempotencyRecord::estimateBytes).sum();
      bytes += Attribution.estimateBytes(attribution);
      for (var write : writes.entrySet()) {
        int value = write.getValue().map(Value::length).orElse(0);
        bytes += write.getKey().length() + value + 200L;
      }
      return bytes;
    }
  }

  private final TreeMap<Long, ModelCommit> commits = new TreeMap<>();
  private final TreeMap<Key, TreeMap<Long, Optional<Value>>> versions = new TreeMap<>();

  /** Versions that retention does not demand any more. */
  private final Map<Key, TreeSet<Long>> mayBeGone = new HashMap<>();

  /** Revisions of commits that were visible and that a crash took back. */
  private final TreeSet<Long> lost = new TreeSet<>();

  /** When the store was opened without the commits above a revision. */
  private final Map<Long, Long> lostUntilMs = new TreeMap<>();

  /** Keys of which a crash took versions back. */
  private final TreeSet<Key> lostWritesTo = new TreeSet<>();

  /** No revision up to here may be given out again. */
  private long highestSeen;

  /** The highest safe points that the rules applied so far allow. */
  private SafePoints safePointsAllowed = SafePoints.NONE;

  /** The highest cutoff that a bound on the size of history has allowed. */
  private long bySizeAllowed;

  static Map<Key, Optional<Value>> byKey(Collection<Write> writes) {
    Map<Key, Optional<Value>> map = new TreeMap<>();
    writes.forEach(write -> map.put(write.key(), Optional.ofNullable(write.value())));
    return map;
  }

  void commit(ModelCommit commit) {
    commits.put(commit.revision(), commit);
    commit
        .writes()
        .forEach(
            (key, value) ->
                versions.computeIfAbsent(key, _ -> new TreeMap<>()).put(commit.revision(), value));
    highestSeen = Math.max(highestSeen, commit.revision());
  }

  /** The newest idempotency record of a name, whether its time is up or not, or null. */
  @Nullable CommittedIdempotencyRecord idempotencyRecord(IdempotencyId id) {
    for (ModelCommit commit : commits.descendingMap().values()) {
      for (IdempotencyRecord record : commit.idempotencyRecords()) {
        if (record.id().equals(id)) {
          return new CommittedIdempotencyRecord(record, commit.revision(), commit.timeMs());
        }
      }
    }
    return null;
  }

  long visible() {
    return commits.isEmpty() ? 0 : commits.lastKey();
  }

  long highestSeen() {
    return highestSeen;
  }

  long lastTimeMs() {
    return commits.isEmpty() ? 0 : commits.lastEntry().getValue().timeMs();
  }

  /** The commits above a revision, oldest first. */
  Collection<ModelCommit> commitsAbove(long revision) {
    return commits.tailMap(revision, false).values();
  }

  NavigableSet<Long> revisions() {
    return commits.navigableKeySet();
  }

  boolean hasLostWritesTo(Key key) {
    return lostWritesTo.contains(key);
  }

  NavigableSet<Long> lostRevisions() {
    return lost;
  }

  /** A revision up to the newest, mostly one of a commit. */
  long someRevision(Random random) {
    long visible = visible();
    if (visible == 0 || random.nextInt(12) == 0) {
      return 0;
    }
    Long found = commits.floorKey(random.nextLong(visible + 1));
    return found == null ? 0 : random.nextInt(8) == 0 ? random.nextLong(visible + 1) : found;
  }

  @Nullable Entry get(Key key, long revision) {
    NavigableMap<Long, Optional<Value>> all = versions.get(key);
    Map.Entry<Long, Optional<Value>> found = all == null ? null : all.floorEntry(revision);
    return found == null || found.getValue().isEmpty()
        ? null
        : new Entry(key, found.getValue().get(), new Revision(found.getKey()));
  }

  /** Everything in a range at a revision, upwards. */
  List<Entry> scan(KeyRange range, long revision) {
    List<Entry> entries = new ArrayList<>();
    for (Key key : versions.keySet()) {
      Entry entry = range.contains(key) ? get(key, revision) : null;
      if (entry != null) {
        entries.add(entry);
      }
    }
    return entries;
  }

  /** Whether a key of a range was written above one revision and up to another. */
  boolean hasChanged(KeyRange range, long since, long upTo) {
    return commits.subMap(since, false, Math.max(since, upTo), true).values().stream()
        .flatMap(commit -> commit.writes().keySet().stream())
        .anyMatch(range::contains);
  }

  /** The keys of a range that were put or deleted above a revision, as they are now. */
  List<Change> changes(KeyRange range, long since) {
    List<Change> changes = new ArrayList<>();
    versions.forEach(
        (key, all) -> {
          if (range.contains(key) && all.lastKey() > since) {
            Value newest = all.lastEntry().getValue().orElse(null);
            changes.add(new Change(key, newest, new Revision(all.lastKey())));
          }
        });
    return changes;
  }

  /** All versions of a key, newest first. */
  List<Long> versionsOf(Key key) {
    TreeMap<Long, Optional<Value>> all = versions.get(key);
    return all == null ? List.of() : List.copyOf(all.descendingKeySet());
  }

  /** The versions of a key, newest first, with a mark on those that may be gone. */
  String describe(Key key) {
    List<String> described = new ArrayList<>();
    for (long revision : versionsOf(key)) {
      String what = valueAt(key, revision).isPresent() ? "" : " deleted";
      described.add(revision + what + (mayBeGone(key, revision) ? " may be gone" : ""));
    }
    return described.toString();
  }

  /** Of blind writes, the last of each key, those that are not deletes of nothing. */
  Collection<Write> changes(List<Write> writes) {
    Map<Key, Write> last = new LinkedHashMap<>();
    writes.forEach(write -> last.put(write.key(), write));
    last.values().removeIf(write -> write.value() == null && get(write.key(), visible()) == null);
    return last.values();
  }

  Optional<Value> valueAt(Key key, long revision) {
    return versions.getOrDefault(key, new TreeMap<>()).getOrDefault(revision, Optional.empty());
  }

  @Nullable Attribution attributionOf(long revision) {
    ModelCommit commit = commits.get(revision);
    return commit == null ? null : commit.attribution();
  }

  long timeOf(long revision) {
    ModelCommit commit = commits.get(revision);
    return commit == null ? -1 : commit.timeMs();
  }

  boolean mayBeGone(Key key, long revision) {
    return mayBeGone.getOrDefault(key, new TreeSet<>()).contains(revision);
  }

  /** The last revision made at or before a time, exactly. */
  long lastRevisionAt(long timeMs) {
    long last = 0;
    for (ModelCommit commit : commits.values()) {
      if (commit.timeMs() > timeMs) {
        break;
      }
      last = commit.revision();
    }
    return last;
  }

  /** Notes that commits above a revision were lost, and until when. */
  void lostUntil(long above, long timeMs) {
    lostUntilMs.put(above, timeMs);
  }

  /** Whether what was newest at a time may have been lost, if {@code newest} is what is left. */
  boolean isTimeLost(long timeMs, long newest) {
    Long untilMs = lostUntilMs.get(newest);
    if (untilMs == null || timeMs > untilMs) {
      return false;
    }
    return newest == 0 || timeMs > timeOf(newest);
  }

  /** Whether the store was opened without some commits at or after a time. */
  boolean hasLossSince(long timeMs) {
    return lostUntilMs.values().stream().anyMatch(untilMs -> untilMs >= timeMs);
  }

  SafePoints safePointsAllowed() {
    return safePointsAllowed;
  }

  /**
   * Notes which versions a policy lets go at a time.
   *
   * @param held for a key, the revisions that somebody reads it at
   * @param buries whether newest tombstones may go too
   */
  void apply(
      RetentionPolicy policy, long nowMs, Function<Key, NavigableSet<Long>> held, boolean buries) {
    if (policy.maxHistoryBytes() != null) {
      bySizeAllowed =
          Math.max(bySizeAllowed, lastRevisionAt(nowMs - Duration.ofMinutes(5).toMillis()));
    }
    for (RangeMap.Part<RetentionPolicy.Applied> part : policy.byKey().parts()) {
      Retention rule = part.value().retention();
      Cutoff cutoff = new Cutoff(lastRevisionAt(nowMs - rule.keepAge().toMillis()), bySizeAllowed);
      apply(part.range(), new PruneRule(rule.keepVersions(), cutoff), Long.MAX_VALUE, held, buries);
    }
  }

  /** Notes which of the versions of a range up to {@code upTo} may go. */
  void apply(
      KeyRange range,
      PruneRule rule,
      long upTo,
      Function<Key, NavigableSet<Long>> held,
      boolean buries) {
    Cutoff cutoff = rule.cutoff();
    safePointsAllowed = safePointsAllowed.raise(range, cutoff.highest());
    for (Key key : versions.keySet()) {
      List<Long> all = versionsOf(key).stream().filter(revision -> revision <= upTo).toList();
      if (all.isEmpty() || !range.contains(key)) {
        continue;
      }
      TreeSet<Long> gone = mayBeGone.computeIfAbsent(key, _ -> new TreeSet<>());
      boolean buried =
          buries && all.getFirst() <= cutoff.highest() && get(key, all.getFirst()) == null;
      boolean hadExpiry = false;
      for (int i = 1; i < all.size(); i++) {
        long successor = all.get(i - 1);
        hadExpiry |=
            gone.containsAll(all.subList(1, i))
                && valueAt(key, all.get(i))
                    .filter(value -> value.expiresAtMs() != Value.NEVER)
                    .isPresent();
        boolean isOld =
            successor <= cutoff.byAge() && (i >= rule.keepVersions() || (buried && hadExpiry));
        if ((isOld || successor <= cutoff.bySize())
            && held.apply(key).subSet(all.get(i), true, successor, false).isEmpty()) {
          gone.add(all.get(i));
        }
      }
      if (buried && gone.containsAll(all.subList(1, all.size()))) {
        gone.add(all.getFirst());
      }
    }
  }

  /** Forgets what a crash took back: every commit above {@code revision}. */
  void loseAbove(long revision) {
    lost.addAll(commits.tailMap(revision, false).keySet());
    commits.tailMap(revision, false).clear();
    for (Map.Entry<Key, TreeMap<Long, Optional<Value>>> key : versions.entrySet()) {
      TreeSet<Long> gone = mayBeGone.getOrDefault(key.getKey(), new TreeSet<>());
      NavigableMap<Long, Optional<Value>> taken = key.getValue().tailMap(revision, false);
      if (!taken.isEmpty()) {
        lostWritesTo.add(key.getKey());
        taken.clear();
        gone.tailSet(revision, false).clear();
        Map.Entry<Long, Optional<Value>> newest = key.getValue().lastEntry();
        if (newest != null && newest.getValue().isPresent()) {
          gone.remove(newest.getKey()); // its successor never was
        }
      }
    }
    versions.values().removeIf(TreeMap::isEmpty);
  }

  /** Notes that every revision up to this one may have been given out. */
  void seen(long revision) {
    highestSeen = Math.max(highestSeen, revision);
  }
}
