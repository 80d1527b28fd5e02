package io.varve.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.varve.jobs.JobListener;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Counts and times the runs of jobs. Thread-safe. */
public final class JobMeters implements JobListener {
  private static final double MS_PER_SECOND = 1000;

  private final InstantSource clock;
  private final Map<String, Meters> meters = new HashMap<>();

  private record Meters(
      Counter ok,
      Counter failed,
      Counter skipped,
      Timer duration,
      AtomicInteger running,
      AtomicInteger consecutiveFailures,
      AtomicLong lastSuccessMs) {}

  /**
   * Creates the meters of these jobs.
   *
   * @param intervals the intervals of the jobs, by name; zero for a job without a schedule
   */
  public JobMeters(Map<String, Duration> intervals, MeterRegistry registry, InstantSource clock) {
    this.clock = clock;
    intervals.forEach((job, interval) -> meters.put(job, register(job, interval, registry)));
  }

  private Meters register(String job, Duration interval, MeterRegistry registry) {
    Meters created =
        new Meters(
            runs(job, "ok", registry),
            runs(job, "failed", registry),
            runs(job, "skipped", registry),
            Timer.builder("varve.job.duration")
                .tag("job", job)
                .description("Duration of the runs of a job")
                .serviceLevelObjectives(HistogramBounds.ofJobs())
                .register(registry),
            new AtomicInteger(),
            new AtomicInteger(),
            new AtomicLong(clock.millis()));
    gauge(job, "varve.job.running", created.running, registry, "1 while the job is running");
    gauge(
        job,
        "varve.job.consecutive.failures",
        created.consecutiveFailures,
        registry,
        "Failed runs since the last success");
    Gauge.builder(
            "varve.job.last.success.timestamp", () -> created.lastSuccessMs.get() / MS_PER_SECOND)
        .baseUnit("seconds")
        .tag("job", job)
        .description(
            "When the job last succeeded or had nothing to do; the start of the"
                + " process if neither has happened yet")
        .register(registry);
    Gauge.builder("varve.job.interval", () -> interval.toMillis() / MS_PER_SECOND)
        .baseUnit("seconds")
        .tag("job", job)
        .description("Interval between runs; 0 for a job without a schedule")
        .register(registry);
    return created;
  }

  private static Counter runs(String job, String result, MeterRegistry registry) {
    return Counter.builder("varve.job.runs")
        .tag("job", job)
        .tag("result", result)
        .description(
            "Runs of the job, by result; a run is skipped if the previous run has not"
                + " finished")
        .register(registry);
  }

  private static void gauge(
      String job, String name, AtomicInteger value, MeterRegistry registry, String description) {
    Gauge.builder(name, value, AtomicInteger::get)
        .tag("job", job)
        .description(description)
        .register(registry);
  }

  private Meters of(String job) {
    Meters found = meters.get(job);
    if (found == null) {
      throw new IllegalArgumentException("There are no meters for the job " + job + ".");
    }
    return found;
  }

  @Override
  public void started(String job) {
    of(job).running.set(1);
  }

  @Override
  public void ended(String job, Duration took, boolean ok) {
    Meters ofJob = of(job);
    ofJob.running.set(0);
    ofJob.duration.record(took);
    if (ok) {
      ofJob.ok.increment();
      recordSuccess(ofJob);
    } else {
      ofJob.failed.increment();
      ofJob.consecutiveFailures.incrementAndGet();
    }
  }

  @Override
  public void idle(String job) {
    recordSuccess(of(job));
  }

  private void recordSuccess(Meters ofJob) {
    ofJob.consecutiveFailures.set(0);
    ofJob.lastSuccessMs.set(clock.millis());
  }

  @Override
  public void skipped(String job) {
    of(job).skipped.increment();
  }
}
