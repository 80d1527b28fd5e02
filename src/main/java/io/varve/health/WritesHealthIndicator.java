package io.varve.health;

import io.varve.backpressure.WriteAdmission.Admitted;
import io.varve.backpressure.WriteMonitorStats;
import io.varve.jobs.WriteMonitor;
import io.varve.model.status.StoreState;
import io.varve.store.StoreManager;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/**
 * Reports whether all writes are accepted. This indicator is not part of readiness, because a
 * read-only store is more useful than no store, and a restart frees no disk space.
 */
public record WritesHealthIndicator(StoreManager sessions, WriteMonitor monitor)
    implements HealthIndicator {
  /** Gives 503 like {@code DOWN}, but {@link NodeHealth} determines the overall status. */
  private static final String REFUSED = "REFUSED";

  @Override
  public Health health() {
    WriteMonitorStats seen = monitor.stats();
    StoreState state = sessions.state();
    boolean stuck = sessions.latest().transactions().isStuck();
    Admitted admitted = seen.verdict().policy().admitted();
    boolean up = state == StoreState.OPEN && admitted == Admitted.ALL && !stuck;
    Health.Builder health = up ? Health.up() : Health.status(REFUSED);
    health
        .withDetail("state", state.name())
        .withDetail("admitted", admitted.name())
        .withDetail("alarm", seen.verdict().alarm().name());
    if (stuck) {
      health.withDetail("reason", "A write to the commit log hangs. Check the disk.");
    } else if (!sessions.stateReason().isEmpty()) {
      health.withDetail("reason", sessions.stateReason());
    }
    return health.build();
  }
}
