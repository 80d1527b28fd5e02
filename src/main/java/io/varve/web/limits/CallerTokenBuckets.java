package io.varve.web.limits;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A token bucket for each caller, in bounded memory. Thread-safe. */
public final class CallerTokenBuckets {
  /*
   * A bucket is one number: the time at which it is full again. A full bucket equals none, so it
   * can be forgotten. No other bucket is, or a caller could clear a debt by using many names.
   * Callers beyond the maximum share one bucket.
   */

  /** The maximum number of buckets. Each concurrently adding thread may exceed it by one. */
  static final int MAX_CALLERS = 10_000;

  /** The id of the bucket that further callers share. No real caller has this id. */
  private static final String SHARED = "*";

  private static final long SWEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final long perSecond;
  private final long burstNanos;
  private final LongSupplier nanoTime;
  private final Map<String, Long> fullAt = new ConcurrentHashMap<>();
  private final AtomicLong sweptAt;

  public CallerTokenBuckets(long perSecond, Duration burst, LongSupplier nanoTime) {
    this.perSecond = perSecond;
    this.burstNanos = burst.toNanos();
    this.nanoTime = nanoTime;
    this.sweptAt = new AtomicLong(nanoTime.getAsLong());
  }

  public long perSecond() {
    return perSecond;
  }

  /** Takes {@code units} and returns 0, or takes nothing and returns the nanoseconds to wait. */
  public long tryTake(String caller, long units) {
    long now = nanoTime.getAsLong();
    long[] wait = {0};
    fullAt.compute(
        bucket(caller, now),
        (_, before) -> {
          long after = after(before, units, now);
          wait[0] = Math.max(0, after - now - burstNanos);
          return wait[0] > 0 ? before : Long.valueOf(after);
        });
    return wait[0];
  }

  /**
   * Takes {@code units}, on credit if necessary. Returns the nanoseconds until the bucket is half
   * full. A stream that waits for that time leaves capacity for the other requests of its caller.
   */
  public long take(String caller, long units) {
    long now = nanoTime.getAsLong();
    Long after = fullAt.compute(bucket(caller, now), (_, before) -> after(before, units, now));
    return Math.max(0, Objects.requireNonNull(after) - now - burstNanos / 2);
  }

  private long after(@Nullable Long before, long units, long now) {
    long debt = before == null ? 0 : Math.max(0, before - now);
    return now + debt + TimeUnit.SECONDS.toNanos(units) / perSecond;
  }

  private String bucket(String caller, long now) {
    if (fullAt.size() < MAX_CALLERS || fullAt.containsKey(caller)) {
      return caller;
    }
    long swept = sweptAt.get();
    if (now - swept >= SWEEP_NANOS && sweptAt.compareAndSet(swept, now)) {
      fullAt.values().removeIf(time -> time - now <= 0);
    }
    return fullAt.size() < MAX_CALLERS ? caller : SHARED;
  }
}
