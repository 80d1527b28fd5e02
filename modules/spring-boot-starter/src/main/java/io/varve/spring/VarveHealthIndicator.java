package io.varve.spring;

import io.varve.client.ForbiddenException;
import io.varve.client.VarveClient;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/** Whether the server answers reads, and knows the token. */
final class VarveHealthIndicator extends AbstractHealthIndicator {
  private static final String KEY = "health";

  private final VarveClient client;

  VarveHealthIndicator(VarveClient client) {
    super("Varve does not answer");
    this.client = client;
  }

  @Override
  protected void doHealthCheck(Health.Builder health) {
    try {
      client.get(KEY);
    } catch (ForbiddenException e) {
      // It has looked at the token, which is for other keys.
    }
    health.up();
  }
}
