package io.varve.schedules;

import io.varve.jobs.JobRunner;
import io.varve.jobs.ScrubJob;
import org.springframework.scheduling.annotation.Scheduled;

/** Triggers the scrub job at each {@link ScrubJob#TICK}. The job decides whether it is due. */
public final class ScrubSchedule {
  public static final String SCHEDULER = "scrubScheduler";

  private static final String TICK = "#{T(io.varve.jobs.ScrubJob).TICK.toString()}";

  private final JobRunner<Long> scrub;

  public ScrubSchedule(JobRunner<Long> scrub) {
    this.scrub = scrub;
  }

  @Scheduled(initialDelayString = TICK, fixedDelayString = TICK, scheduler = SCHEDULER)
  void scrub() {
    scrub.runIfDue();
  }
}
