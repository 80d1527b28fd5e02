package io.varve.metrics;

import static io.varve.metrics.Meters.MS_PER_SECOND;

import io.micrometer.core.instrument.Counter;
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

  private final InstantSource clock;
  private final Map<String, Job> meters = new HashMap<>();

  private record Job(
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
    var all = new Meters(registry);
    intervals.forEach((job, interval) -> meters.put(job, register(all.tag("job", job), interval)));
  }

  private Job register(Meters ofJob, Duration interval) {
    var job =
        new Job(
            runs(ofJob, "ok"),
            runs(ofJob, "failed"),
            runs(ofJob, "skipped"),
            ofJob.timer(
                "varve.job.duration", "Duration of the runs of a job", HistogramBounds.ofJobs()),
            new AtomicInteger(),
            new AtomicInteger(),
            new AtomicLong(clock.millis()));
    ofJob.gauge("varve.job.running", "1 while the job is running", job.running::get);
    ofJob.gauge(
        "varve.job.consecutive.failures",
        "Failed runs since the last success",
        job.consecutiveFailures::get);
    Meters seconds = ofJob.seconds();
    seconds.gauge(
        "varve.job.last.success.timestamp",
        "When the job last succeeded or had nothing to do; the start of the"
            + " process if neither has happened yet",
        () -> job.lastSuccessMs.get() / MS_PER_SECOND);
    seconds.gauge(
        "varve.job.interval",
        "Interval between runs; 0 for a job without a schedule",
        () -> interval.toMillis() / MS_PER_SECOND);
    return job;
  }

  private static Counter runs(Meters ofJob, String result) {
    String help =
        "Runs of the job, by result; a run is skipped if the previous run has not finished";
    return ofJob.tag("result", result).counter("varve.job.runs", help);
  }

  private Job of(String job) {
    Job found = meters.get(job);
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
    Job ofJob = of(job);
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

  private void recordSuccess(Job ofJob) {
    ofJob.consecutiveFailures.set(0);
    ofJob.lastSuccessMs.set(clock.millis());
  }

  @Override
  public void skipped(String job) {
    of(job).skipped.increment();
  }
}
