package io.varve.web;

import static org.awaitility.Awaitility.await;

import io.varve.backup.ContinuousBackup;
import java.time.Duration;
import java.util.Map;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** Gives a server a continuous backup, in a directory beside its data directory. */
final class BackedUpStore implements ApplicationContextInitializer<ConfigurableApplicationContext> {
  @Override
  public void initialize(ConfigurableApplicationContext context) {
    Map<String, Object> settings =
        Map.of(
            "varve.backup.url", "file:${varve.data-dir}-backup",
            "varve.backup.log-interval", "200ms");
    context
        .getEnvironment()
        .getPropertySources()
        .addFirst(new MapPropertySource("backup", settings));
  }

  /** Waits for the first checkpoint, whose flush would change what some examples print. */
  static void awaitFirstCheckpoint(ContinuousBackup backup) {
    await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () -> backup.location().list().stream().anyMatch(store -> !store.ranges().isEmpty()));
  }
}
