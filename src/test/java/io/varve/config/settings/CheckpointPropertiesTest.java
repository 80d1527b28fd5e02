package io.varve.config.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.varve.checkpoint.Checkpoint;
import io.varve.checkpoint.CheckpointManifest;
import io.varve.checkpoint.CheckpointOrigin;
import io.varve.jobs.CheckpointJob;
import io.varve.model.Revision;
import io.varve.model.StoreId;
import io.varve.mvcc.read.StateDigest;
import io.varve.mvcc.recovery.CheckpointDescriptor;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Tests for the settings of checkpoints. */
final class CheckpointPropertiesTest {
  private static <T> T bind(Class<T> type, String prefix, String... namesAndValues) {
    Map<String, Object> values = new HashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      values.put(namesAndValues[i], namesAndValues[i + 1]);
    }
    return new Binder(new MapConfigurationPropertySource(values))
        .bindOrCreate(prefix, Bindable.of(type));
  }

  private static CheckpointProperties checkpoint(String... set) {
    return bind(CheckpointProperties.class, "varve.checkpoint", set);
  }

  private static Path directory(String... set) {
    return checkpoint(set).directory(bind(StoreProperties.class, "varve", set));
  }

  @Test
  void defaults_scheduleAndRestoreNoCheckpoint() {
    assertThat(checkpoint()).isEqualTo(new CheckpointProperties(null, Duration.ZERO, 5, true));
    assertThat(bind(StoreProperties.class, "varve").checkpointToRestore()).isNull();
  }

  /** A service that is started anew each night has checkpoints, too. */
  @Test
  void firstRun_isScheduledFromTheLastCheckpoint() {
    Instant now = Instant.parse("2026-01-02T00:00:00Z");
    Duration day = Duration.ofDays(1);
    assertThat(CheckpointJob.firstRun(now, day, List.of()))
        .isEqualTo(now.plus(Duration.ofMinutes(5)));
    assertThat(CheckpointJob.firstRun(now, Duration.ofSeconds(9), List.of()))
        .isEqualTo(now.plusSeconds(9));
    for (int hours : new int[] {-2, 6, 30}) {
      Checkpoint last = checkpoint(now.minus(Duration.ofHours(hours)));
      assertThat(CheckpointJob.firstRun(now, day, List.of(last)))
          .isEqualTo(
              switch (hours) {
                case -2 -> now.plus(day); // the clock was ahead
                case 6 -> now.plus(Duration.ofHours(18));
                default -> now.plus(Duration.ofMinutes(5));
              });
    }
  }

  private static Checkpoint checkpoint(Instant at) {
    return new Checkpoint(
        "any",
        new CheckpointManifest(
            "any",
            new CheckpointDescriptor(StoreId.of(1), new Revision(1), new Revision(1), 3),
            at,
            CheckpointOrigin.SCHEDULED,
            "1",
            "1",
            1,
            new StateDigest(1, "sum")));
  }

  @Test
  void everySetting_isRead() {
    assertThat(
            checkpoint(
                "varve.checkpoint.dir", "/copies",
                "varve.checkpoint.interval", "6h",
                "varve.checkpoint.keep", "2",
                "varve.checkpoint.verify", "false"))
        .isEqualTo(new CheckpointProperties(Path.of("/copies"), Duration.ofHours(6), 2, false));
    assertThat(bind(StoreProperties.class, "varve", "varve.restore", " x ").checkpointToRestore())
        .isEqualTo("x");
    assertThat(bind(StoreProperties.class, "varve", "varve.restore", " ").checkpointToRestore())
        .isNull();
  }

  @Test
  void directory_isInTheDataDirectoryUnlessSet() {
    assertThat(directory()).isEqualTo(Path.of("data/checkpoints"));
    assertThat(directory("varve.data-dir", "/x")).isEqualTo(Path.of("/x/checkpoints"));
    assertThat(directory("varve.data-dir", "/x", "varve.checkpoint.dir", "/x/db2"))
        .isEqualTo(Path.of("/x/db2"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/x/db", "/x/db/copies", "/x/y/../db/copies"})
  void directory_insideTheDatabase_isRefused(String dir) {
    assertThatExceptionOfType(InvalidConfigurationPropertyValueException.class)
        .isThrownBy(() -> directory("varve.data-dir", "/x", "varve.checkpoint.dir", dir))
        .withMessageContaining("varve.checkpoint.dir");
  }

  @ParameterizedTest
  @ValueSource(strings = {"varve.checkpoint.keep=0", "varve.checkpoint.interval=-1s"})
  void badValue_isRefused(String property) {
    new ApplicationContextRunner()
        .withUserConfiguration(PropertiesOnly.class)
        .withPropertyValues(property)
        .run(context -> assertThat(context).hasFailed());
  }

  @Test
  void goodValues_areAccepted() {
    new ApplicationContextRunner()
        .withUserConfiguration(PropertiesOnly.class)
        .run(context -> assertThat(context).hasNotFailed());
  }

  @EnableConfigurationProperties({CheckpointProperties.class, StoreProperties.class})
  private static final class PropertiesOnly {}
}
