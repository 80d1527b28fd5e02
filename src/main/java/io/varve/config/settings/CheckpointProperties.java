package io.varve.config.settings;

import io.varve.config.settings.binding.ValueCheck;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/**
 * Settings of checkpoints, which are copies of the store.
 *
 * @param dir directory of the checkpoints. The default is "checkpoints" in varve.data-dir
 * @param interval time between two scheduled checkpoints. With 0s, no checkpoints are scheduled
 * @param keep number of scheduled checkpoints to retain. A checkpoint that was created on request
 *     is never deleted automatically
 * @param verify whether each checkpoint is verified after it is created
 */
@ConfigurationProperties("varve.checkpoint")
public record CheckpointProperties(
    @Nullable Path dir,
    @DefaultValue("0s") Duration interval,
    @DefaultValue("5") int keep,
    @DefaultValue("true") boolean verify) {
  public CheckpointProperties {
    var check = new ValueCheck("varve.checkpoint");
    check.atLeast("interval", interval, "0s");
    check.atLeast("keep", keep, 1);
  }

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
