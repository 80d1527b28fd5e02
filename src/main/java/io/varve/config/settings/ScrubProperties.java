package io.varve.config.settings;

import io.varve.config.settings.binding.ValueCheck;
import io.varve.jobs.ScrubJob;
import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * Settings of the scrub, which verifies all files in the background.
 *
 * @param interval minimum time between the starts of two scrubs, which search the store's files for
 *     corruption. With 0s, no scrub runs
 * @param rate average number of bytes per second that the scrub reads
 */
@ConfigurationProperties("varve.scrub")
public record ScrubProperties(
    @DefaultValue("6h") Duration interval, @DefaultValue("8MB") DataSize rate) {
  public ScrubProperties {
    var check = new ValueCheck("varve.scrub");
    check.atLeast("interval", interval, "0s");
    check.atLeast("rate", rate, "64KB");
  }

  /** Returns the settings of the scrub job of {@code store}. */
  public ScrubJob.Settings toSettings(StoreProperties store) {
    return new ScrubJob.Settings(
        interval, rate.toBytes(), store.engineDirectory().resolve("SCRUB"));
  }
}
