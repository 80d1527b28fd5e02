package io.varve.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.jobs.ScrubJob;

/** Meters of the progress and the findings of the scrub. */
public record ScrubMeters(ScrubJob scrub) implements MeterBinder {

  @Override
  public void bindTo(MeterRegistry registry) {
    var meters = new Meters(registry);
    meters.bytes().counter("varve.scrub", "Bytes verified by the scrub", scrub::bytes);
    meters.gauge(
        "varve.scrub.failed.files",
        "Files of the store and its log that the scrub found corrupt or unreadable",
        scrub::failedFiles);
    Meters seconds = meters.seconds();
    seconds.gauge(
        "varve.scrub.last.pass.timestamp",
        "When the scrub last finished a pass over all files; 0 if it never has",
        () -> scrub.lastPass().getEpochSecond());
  }
}
