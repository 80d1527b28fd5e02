package io.varve.etcd.watch;

import io.varve.etcd.model.Caller;
import io.varve.etcd.model.EtcdError;
import io.varve.model.capacity.CallerQuota;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/** The settings of watches, and the heap budget that all watches share. Thread-safe. */
public final class WatchLimits {
  private final Duration progressInterval;
  private final CallerQuota bytes;
  private final AtomicInteger watches = new AtomicInteger();

  /**
   * Creates limits.
   *
   * @param progressInterval the time between two progress notifications to an idle watch that has
   *     requested them
   * @param maxBytes the maximum heap of all watches together
   */
  public WatchLimits(Duration progressInterval, long maxBytes) {
    this.progressInterval = progressInterval;
    this.bytes = new CallerQuota(maxBytes);
  }

  Duration progressInterval() {
    return progressInterval;
  }

  /**
   * Counts a watch that uses {@code watchBytes} of heap. Throws {@link EtcdError#TOO_MANY_REQUESTS}
   * if the caller would exceed its share.
   */
  void add(Caller caller, long watchBytes) {
    if (!bytes.tryAdd(caller.id(), watchBytes)) {
      throw EtcdError.TOO_MANY_REQUESTS.exception();
    }
    watches.incrementAndGet();
  }

  void remove(String callerId, long watchBytes) {
    bytes.add(callerId, -watchBytes);
    watches.decrementAndGet();
  }

  /** The estimated heap of all watches. */
  public long bytes() {
    return bytes.used();
  }

  /** The number of open watches. */
  public int watches() {
    return watches.get();
  }
}
