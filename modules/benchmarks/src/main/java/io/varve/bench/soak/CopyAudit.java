package io.varve.bench.soak;

import io.varve.bench.soak.invariants.SharedKeys;
import io.varve.bench.soak.store.KeySpan;
import io.varve.bench.soak.store.Snapshot;
import io.varve.bench.soak.store.SoakCopy;
import io.varve.bench.soak.store.SoakTarget;
import io.varve.bench.soak.store.StoredEntry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Checks the copies of a run against their source. Audits come from one thread at a time. */
final class CopyAudit {
  private static final Duration LONGEST_LAG = Duration.ofMinutes(1);
  private static final Duration POLL = Duration.ofMillis(50);

  private final SoakTarget target;
  private final String prefix;
  private final SharedKeys shared;
  private final WorkStatistics tally;
  private final List<SoakCopy> copies;
  private final Map<String, Long> audits = new ConcurrentHashMap<>();
  private long marks;

  CopyAudit(
      SoakTarget target,
      List<SoakCopy> copies,
      String prefix,
      SharedKeys shared,
      WorkStatistics tally) {
    this.target = target;
    this.prefix = prefix;
    this.shared = shared;
    this.tally = tally;
    this.copies = copies;
  }

  /** A copy that has a commit has all earlier ones, and each as a whole. */
  void underLoad() {
    long[] acknowledged = shared.counters().acknowledged();
    audit(copy -> shared.check(copy.read().apply(shared.audited()), acknowledged));
  }

  /** Once nobody writes, each copy has exactly the keys and values of the source. */
  void atRest() {
    KeySpan all = KeySpan.below(prefix);
    audit(
        copy -> {
          if (!values(copy.read().apply(all)).equals(values(target.store().scan(all)))) {
            tally.wrong().add("copy", copy.name() + " differs from its source");
          }
        });
  }

  private void audit(Consumer<SoakCopy> check) {
    for (SoakCopy copy : copies) {
      try {
        catchUp(copy);
        check.accept(copy);
        audits.merge(copy.name(), 1L, Long::sum);
      } catch (RuntimeException e) {
        tally.error(copy.name(), target.explain(e));
      }
    }
  }

  /** Writes a mark and waits until the copy has it: a mirror has revisions of its own. */
  private void catchUp(SoakCopy copy) {
    KeySpan key = new KeySpan(prefix + "mark", prefix + "mark!");
    String mark = Long.toString(++marks);
    var _ = target.store().put(key.start(), mark);
    long deadline = System.nanoTime() + LONGEST_LAG.toNanos();
    while (!values(copy.read().apply(key)).containsValue(mark)) {
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException("The copy is more than " + LONGEST_LAG + " behind.");
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  private static Map<String, String> values(Snapshot snapshot) {
    return snapshot.entries().stream()
        .collect(Collectors.toMap(StoredEntry::key, StoredEntry::value));
  }

  /** How often each copy was checked. Thread-safe. */
  SortedMap<String, Long> audits() {
    return new TreeMap<>(audits);
  }
}
