package io.varve.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.mvcc.MvccSettings;
import io.varve.storage.DelegatingStorageService;
import io.varve.storage.InMemoryStorageService;
import io.varve.store.SessionScope;
import io.varve.store.SessionTransactionManager;
import io.varve.store.StoreManager;
import io.varve.store.TestSessions;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

/** Tests for {@link StorageHealthIndicator}. */
final class StorageHealthIndicatorTest {
  @TempDir private Path directory;

  @Test
  void health_followsTheStore() {
    StoreManager sessions =
        TestSessions.open(
            InMemoryStorageService::create, MvccSettings.defaults(directory), () -> false);
    var scope = new SessionScope(() -> sessions);
    StorageHealthIndicator indicator =
        new StorageHealthIndicator(
            sessions,
            new SessionTransactionManager(scope),
            new DelegatingStorageService(scope::storage),
            Duration.ofSeconds(30));
    try (sessions) {
      assertThat(indicator.health()).isEqualTo(Health.up().withDetail("state", "OPEN").build());

      sessions.store().commits().becomeReadOnly("The disk is odd.", new IllegalStateException());
      Health readOnly = indicator.health();
      assertThat(readOnly.getStatus()).as("it still reads").isEqualTo(Status.UP);
      assertThat(readOnly.getDetails())
          .containsEntry("state", "READ_ONLY")
          .containsEntry("reason", "The disk is odd.");
    }
    assertThat(indicator.health().getStatus()).isEqualTo(Status.DOWN);
  }
}
