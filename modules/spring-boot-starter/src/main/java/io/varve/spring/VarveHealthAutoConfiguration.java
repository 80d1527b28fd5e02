package io.varve.spring;

import io.varve.client.ForbiddenException;
import io.varve.client.VarveClient;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/**
 * Auto-configuration that creates the health indicator {@code varve}. The indicator reports whether
 * the server serves reads and accepts the client's token. The indicator is declared twice, because
 * Spring Boot 3.5 and 4 keep the health types in different packages.
 */
@AutoConfiguration(after = VarveClientAutoConfiguration.class)
@ConditionalOnSingleCandidate(VarveClient.class)
@ConditionalOnExpression(
    "${management.health.varve.enabled:${management.health.defaults.enabled:true}}")
@SuppressWarnings("PrivateConstructorForUtilityClass") // Spring instantiates it
public final class VarveHealthAutoConfiguration {
  private static final String BOOT_4_TYPE =
      "org.springframework.boot.health.contributor.HealthIndicator";
  private static final String FAILURE = "Varve health check failed";

  @ConditionalOnClass(name = BOOT_4_TYPE)
  static final class Boot4 {
    @Bean
    @ConditionalOnMissingBean(name = "varveHealthIndicator")
    HealthIndicator varveHealthIndicator(VarveClient client) {
      return new AbstractHealthIndicator(FAILURE) {
        @Override
        protected void doHealthCheck(Health.Builder health) {
          check(client);
          health.up();
        }
      };
    }
  }

  @ConditionalOnClass(org.springframework.boot.actuate.health.HealthIndicator.class)
  @ConditionalOnMissingClass(BOOT_4_TYPE)
  static final class Boot3 {
    @Bean
    @ConditionalOnMissingBean(name = "varveHealthIndicator")
    org.springframework.boot.actuate.health.HealthIndicator varveHealthIndicator(
        VarveClient client) {
      return new org.springframework.boot.actuate.health.AbstractHealthIndicator(FAILURE) {
        @Override
        protected void doHealthCheck(
            org.springframework.boot.actuate.health.Health.Builder health) {
          check(client);
          health.up();
        }
      };
    }
  }

  private static void check(VarveClient client) {
    try {
      client.get("health");
    } catch (ForbiddenException e) {
      // The token is valid, although it may not read this key.
    }
  }
}
