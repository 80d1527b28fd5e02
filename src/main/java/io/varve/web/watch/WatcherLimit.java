package io.varve.web.watch;

import io.varve.model.LimitErrors;
import io.varve.model.capacity.CallerQuota;
import io.varve.model.capacity.TableUsage;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Bounds how many watchers there are, and how fast they read the log together. Thread-safe. */
public final class WatcherLimit implements TableUsage.Source {
  private static final long RETRY_MS = 5_000;
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final WatchSettings settings;
  private final LongSupplier nanoTime;
  private final CallerQuota watchers;

  /** The time at which the reads so far will have been paid for at the configured rate. */
  private final AtomicLong nextFreeNanos;

  public WatcherLimit(WatchSettings settings, LongSupplier nanoTime) {
    this.settings = settings;
    this.nanoTime = nanoTime;
    this.watchers = new CallerQuota(settings.maxWatchers(), settings.maxWatchersPerCaller());
    this.nextFreeNanos = new AtomicLong(nanoTime.getAsLong());
  }

  /** The permit of one watcher. Closing the permit releases it. */
  interface Permit extends AutoCloseable {
    @Override
    void close();
  }

  /** Acquires a permit for a caller. Throws TOO_MANY_REQUESTS. */
  Permit acquire(String callerId) {
    if (!watchers.tryAdd(callerId)) {
      throw watchers.used() >= settings.maxWatchers()
          ? tooMany("There are", settings.maxWatchers())
          : tooMany("This caller has", watchers.usedBy(callerId));
    }
    return () -> watchers.remove(callerId);
  }

  @Override
  public List<TableUsage> tables() {
    return List.of(
        new TableUsage(
            "watchers", watchers.used(), settings.maxWatchers(), "varve.watch.max-watchers"));
  }

  private static RuntimeException tooMany(String subject, long limit) {
    return LimitErrors.tooManyRequests(
        subject + " " + limit + " watchers, which is the limit. Close one or try again later.",
        limit,
        RETRY_MS);
  }

  /**
   * Records that {@code bytes} were read from the log. Returns how long to wait before reading
   * more.
   */
  long throttleNanos(long bytes) {
    long now = nanoTime.getAsLong();
    long cost = (long) ((double) bytes / settings.catchUpBytes() * SECOND_NANOS);
    long until = nextFreeNanos.updateAndGet(next -> Math.max(next - now, 0) + now + cost);
    return until - now;
  }
}
