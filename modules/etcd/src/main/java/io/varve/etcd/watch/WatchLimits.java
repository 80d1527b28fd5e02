package io.varve.etcd.watch;

import io.varve.etcd.backend.EtcdError;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The settings and the heap of all watches together. Thread-safe. */
public final class WatchLimits {
  private final Duration progressInterval;
  private final long maxBytes;
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicInteger watches = new AtomicInteger();

  /**
   * Creates limits.
   *
   * @param progressInterval the time between two responses to an idle watch that asks for them
   * @param maxBytes the heap of all watches
   */
  public WatchLimits(Duration progressInterval, long maxBytes) {
    this.progressInterval = progressInterval;
    this.maxBytes = maxBytes;
  }

  Duration progressInterval() {
    return progressInterval;
  }

  /** Counts a watch that takes so many bytes. Throws {@link EtcdError#TOO_MANY_REQUESTS}. */
  void add(long watchBytes) {
    if (bytes.addAndGet(watchBytes) > maxBytes) {
      bytes.addAndGet(-watchBytes);
      throw EtcdError.TOO_MANY_REQUESTS.exception();
    }
    watches.incrementAndGet();
  }

  void remove(long watchBytes) {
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
