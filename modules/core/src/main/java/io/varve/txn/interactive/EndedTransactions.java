package io.varve.txn.interactive;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.model.Key;
import io.varve.model.capacity.HeapShare;
import io.varve.txn.conflict.Conflict;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/** Remembers for a while how the latest transactions ended. Thread-safe. */
final class EndedTransactions {
  /**
   * The heap for the conflicts of all remembered transactions. The limit is needed because each
   * transaction may name 16 keys of the maximum size.
   */
  static final long MAX_CONFLICT_BYTES = HeapShare.of(28, 32 << 20);

  /** Heap that a conflict takes beside the bytes of its key. */
  private static final int CONFLICT_OVERHEAD_BYTES = 128;

  private final int maxCount;
  private final long keepMs;
  private final InstantSource clock;

  /** The transactions, in the order in which they ended. */
  @GuardedBy("this")
  private final SequencedMap<TransactionRef, Ended> byRef = new LinkedHashMap<>();

  /**
   * The transactions that have conflicts, in the same order. Only these transactions are evicted
   * when the limit on bytes is exceeded.
   */
  @GuardedBy("this")
  private final SequencedSet<TransactionRef> conflicted = new LinkedHashSet<>();

  @GuardedBy("this")
  private long conflictBytes;

  private record Ended(TransactionStatus status, long endedMs) {
    long conflictBytes() {
      long bytes = 0;
      for (Conflict conflict : status.conflicts()) {
        Key key = conflict.key();
        bytes += CONFLICT_OVERHEAD_BYTES + (key == null ? 0 : key.length());
      }
      return bytes;
    }
  }

  EndedTransactions(int maxCount, Duration keep, InstantSource clock) {
    this.maxCount = maxCount;
    this.keepMs = keep.toMillis();
    this.clock = clock;
  }

  synchronized void add(TransactionRef ref, TransactionStatus status) {
    Ended added = new Ended(status, clock.millis());
    if (byRef.putIfAbsent(ref, added) == null && !status.conflicts().isEmpty()) {
      conflicted.add(ref);
      conflictBytes += added.conflictBytes();
    }
    if (byRef.size() > maxCount) {
      forget(byRef.sequencedKeySet().getFirst());
    }
    while (conflictBytes > MAX_CONFLICT_BYTES) {
      forget(conflicted.getFirst());
    }
  }

  synchronized @Nullable TransactionStatus find(TransactionRef ref) {
    Ended found = byRef.get(ref);
    return found == null || isOld(found) ? null : found.status();
  }

  synchronized void forgetOld() {
    while (!byRef.isEmpty() && isOld(byRef.sequencedValues().getFirst())) {
      forget(byRef.sequencedKeySet().getFirst());
    }
  }

  @GuardedBy("this")
  private void forget(TransactionRef ref) {
    conflicted.remove(ref);
    conflictBytes -= Objects.requireNonNull(byRef.remove(ref)).conflictBytes();
  }

  private boolean isOld(Ended ended) {
    return ended.endedMs() + keepMs <= clock.millis();
  }
}
