package io.varve.config.properties;

import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotNull;
import java.nio.file.Path;
import java.time.Duration;
import org.hibernate.validator.constraints.time.DurationMin;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.validation.annotation.Validated;

/**
 * Settings of checkpoints, which are copies of the store.
 *
 * @param dir directory of the checkpoints; "checkpoints" in varve.data-dir by default
 * @param interval time between two scheduled checkpoints; 0s for none
 * @param keep scheduled checkpoints to retain; those created on request always stay
 * @param verify whether each checkpoint is verified after it is created
 */
@Validated
@ConfigurationProperties("varve.checkpoint")
public record CheckpointProperties(
    @Nullable Path dir,
    @NotNull @DurationMin(millis = 0) @DefaultValue("0s") Duration interval,
    @Min(1) @DefaultValue("5") int keep,
    @DefaultValue("true") boolean verify) {

  /** Returns the directory of the checkpoints of {@code store}. */
  public Path directory(StoreProperties store) {
    if (dir == null) {
      return store.dataDir().resolve("checkpoints");
    }
    Path engine = store.engineDirectory().toAbsolutePath().normalize();
    if (dir.toAbsolutePath().normalize().startsWith(engine)) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.checkpoint.dir",
          dir,
          "It must not be in " + engine + ", which a restore replaces.");
    }
    return dir;
  }
}
