package io.varve.txn.interactive;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** Remembers for a while how the latest transactions ended. Thread-safe. */
final class EndedTransactions {
  private final int maxCount;
  private final long keepMs;
  private final InstantSource clock;

  /** In the order in which they ended. */
  @GuardedBy("this")
  private final SequencedMap<TransactionRef, Ended> byRef = new LinkedHashMap<>();

  private record Ended(TransactionStatus status, long endedMs) {}

  EndedTransactions(int maxCount, Duration keep, InstantSource clock) {
    this.maxCount = maxCount;
    this.keepMs = keep.toMillis();
    this.clock = clock;
  }

  synchronized void add(TransactionRef ref, TransactionStatus status) {
    byRef.putIfAbsent(ref, new Ended(status, clock.millis()));
    if (byRef.size() > maxCount) {
      var _ = byRef.pollFirstEntry();
    }
  }

  synchronized @Nullable TransactionStatus find(TransactionRef ref) {
    Ended found = byRef.get(ref);
    return found == null || isOld(found) ? null : found.status();
  }

  synchronized void forgetOld() {
    Iterator<Ended> oldestFirst = byRef.values().iterator();
    while (oldestFirst.hasNext() && isOld(oldestFirst.next())) {
      oldestFirst.remove();
    }
  }

  private boolean isOld(Ended ended) {
    return ended.endedMs() + keepMs <= clock.millis();
  }
}
