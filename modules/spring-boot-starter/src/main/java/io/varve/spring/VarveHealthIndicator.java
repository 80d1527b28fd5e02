package io.varve.spring;

import io.varve.client.ForbiddenException;
import io.varve.client.VarveClient;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/** Reports whether the server serves reads and accepts the token. */
final class VarveHealthIndicator extends AbstractHealthIndicator {
  private static final String KEY = "health";

  private final VarveClient client;

  VarveHealthIndicator(VarveClient client) {
    super("Varve health check failed");
    this.client = client;
  }

  @Override
  protected void doHealthCheck(Health.Builder health) {
    try {
      client.get(KEY);
    } catch (ForbiddenException e) {
      // The token is valid, but for other keys.
    }
    health.up();
  }
}
