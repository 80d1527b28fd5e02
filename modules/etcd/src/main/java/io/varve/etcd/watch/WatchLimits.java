package io.varve.etcd.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.etcd.model.Caller;
import io.varve.etcd.model.EtcdError;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The settings of watches, and the heap budget that all watches share. Thread-safe. */
public final class WatchLimits {
  private final Duration progressInterval;
  private final long maxBytes;
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicInteger watches = new AtomicInteger();

  @GuardedBy("this")
  private final Map<String, Long> bytesByCaller = new HashMap<>();

  /**
   * Creates limits.
   *
   * @param progressInterval the time between two progress notifications to an idle watch that has
   *     requested them
   * @param maxBytes the maximum heap of all watches together
   */
  public WatchLimits(Duration progressInterval, long maxBytes) {
    this.progressInterval = progressInterval;
    this.maxBytes = maxBytes;
  }

  Duration progressInterval() {
    return progressInterval;
  }

  /**
   * Counts a watch that uses {@code watchBytes} of heap. Throws {@link EtcdError#TOO_MANY_REQUESTS}
   * if the caller would exceed its share.
   */
  synchronized void add(Caller caller, long watchBytes) {
    long own = bytesByCaller.getOrDefault(caller.id(), 0L) + watchBytes;
    if (!caller.mayAdd(own - 1, bytes.get() + watchBytes - 1, maxBytes)) {
      throw EtcdError.TOO_MANY_REQUESTS.exception();
    }
    bytesByCaller.put(caller.id(), own);
    bytes.addAndGet(watchBytes);
    watches.incrementAndGet();
  }

  synchronized void remove(String callerId, long watchBytes) {
    bytesByCaller.computeIfPresent(
        callerId, (_, own) -> own == watchBytes ? null : own - watchBytes);
    bytes.addAndGet(-watchBytes);
    watches.decrementAndGet();
  }

  /** The estimated heap of all watches. */
  public long bytes() {
    return bytes.get();
  }

  /** The number of open watches. */
  public int watches() {
    return watches.get();
  }
}
