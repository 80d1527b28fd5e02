package io.varve.config.properties;

import io.varve.jobs.ScrubJob;
import jakarta.validation.constraints.NotNull;
import java.time.Duration;
import org.hibernate.validator.constraints.time.DurationMin;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;
import org.springframework.validation.annotation.Validated;

/**
 * Settings of the scrub, which verifies all files in the background.
 *
 * @param interval minimum time between the starts of two scrubs; 0s for none
 * @param rate average bytes per second that the scrub reads
 */
@Validated
@ConfigurationProperties("varve.scrub")
public record ScrubProperties(
    @NotNull @DurationMin(millis = 0) @DefaultValue("6h") Duration interval,
    @NotNull @MinDataSize("64KB") @DefaultValue("8MB") DataSize rate) {

  /** Returns the settings of the scrub job of {@code store}. */
  public ScrubJob.Settings toSettings(StoreProperties store) {
    return new ScrubJob.Settings(
        interval, rate.toBytes(), store.engineDirectory().resolve("SCRUB"));
  }
}
