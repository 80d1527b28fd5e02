package io.varve.web.watch;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.varve.feed.FeedStats;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.springframework.stereotype.Component;

/** Meters of watchers: their number, their lag, and the commits that were sent to them. */
@Component
final class WatchMeters {
  /** How long numbers are cached, so that all gauges of a scrape share one reading. */
  private static final long CACHE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Supplier<FeedStats> feed;
  private final InstantSource clock;
  private final Counter events;
  private final Counter disconnected;
  private final Counter closed;
  private final Counter failed;
  private volatile Reading reading;

  private record Reading(FeedStats stats, long nanos) {}

  WatchMeters(Supplier<FeedStats> feed, InstantSource clock, MeterRegistry registry) {
    this.feed = feed;
    this.clock = clock;
    this.reading = read();
    this.events =
        Counter.builder("varve.watch.events")
            .description("Commits that were sent to watchers")
            .register(registry);
    this.disconnected = ended("client", registry);
    this.closed = ended("goaway", registry);
    this.failed = ended("error", registry);
    String watchers =
        "Open watches, by state; a watch that is behind reads its commits from the commit log";
    gauge("varve.watchers", stats -> stats.watchers() - stats.behind(), watchers)
        .tag("state", "current")
        .register(registry);
    gauge("varve.watchers", FeedStats::behind, watchers).tag("state", "behind").register(registry);
    gauge(
            "varve.watch.lag",
            this::lagSeconds,
            "Age of the oldest commit that has not been sent to a watcher yet; 0 if"
                + " all watchers are up to date")
        .baseUnit("seconds")
        .register(registry);
    gauge(
            "varve.watch.waiting",
            FeedStats::waitingBytes,
            "Heap used by commits that wait to be sent to watchers")
        .baseUnit("bytes")
        .register(registry);
  }

  private static Counter ended(String reason, MeterRegistry registry) {
    return Counter.builder("varve.watch.ended")
        .tag("reason", reason)
        .description("Watches that have ended")
        .register(registry);
  }

  private Gauge.Builder<WatchMeters> gauge(
      String name, ToDoubleFunction<FeedStats> value, String description) {
    return Gauge.builder(name, this, meters -> value.applyAsDouble(meters.stats()))
        .description(description);
  }

  private double lagSeconds(FeedStats stats) {
    return stats.oldestMs() == 0 ? 0 : Math.max(0, clock.millis() - stats.oldestMs()) / 1000.0;
  }

  private FeedStats stats() {
    if (System.nanoTime() - reading.nanos() > CACHE_NANOS) {
      reading = read();
    }
    return reading.stats();
  }

  private Reading read() {
    return new Reading(feed.get(), System.nanoTime());
  }

  /** Counts commits that went to a watcher. */
  void sent(int commits) {
    events.increment(commits);
  }

  /** Counts a stream that ended with this line. */
  void ended(WatchJson last) {
    (last instanceof WatchJson.Failure ? failed : closed).increment();
  }

  /** Counts a stream whose client has left. */
  void disconnected() {
    disconnected.increment();
  }
}
