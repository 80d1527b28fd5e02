package io.varve.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.jobs.ScrubJob;

/** Meters of the progress and the findings of the scrub. */
public record ScrubMeters(ScrubJob scrub) implements MeterBinder {

  @Override
  public void bindTo(MeterRegistry registry) {
    FunctionCounter.builder("varve.scrub", scrub, ScrubJob::bytes)
        .baseUnit("bytes")
        .description("Bytes verified by the scrub")
        .register(registry);
    Gauge.builder("varve.scrub.failed.files", scrub, ScrubJob::failedFiles)
        .description("Files of the store and its log that the scrub found corrupt or unreadable")
        .register(registry);
    Gauge.builder("varve.scrub.last.pass.timestamp", () -> scrub.lastPass().getEpochSecond())
        .baseUnit("seconds")
        .description("When the scrub last finished a pass over all files; 0 if it never has")
        .register(registry);
  }
}
