package io.varve.spring;

import io.varve.client.VarveClient;
import io.varve.client.VarveLock;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Provides locks below {@code locks/}: a {@link VarveLockRegistry} if the application has Spring
 * Integration, and a {@link VarveLockProvider} if it has ShedLock. Each yields to a bean of the
 * application.
 */
@AutoConfiguration(after = VarveClientAutoConfiguration.class)
@ConditionalOnSingleCandidate(VarveClient.class)
@SuppressWarnings("PrivateConstructorForUtilityClass") // Spring instantiates it
public final class VarveLockAutoConfiguration {
  private static final String PREFIX = "locks/";

  @ConditionalOnClass(LockRegistry.class)
  static final class IntegrationConfiguration {
    @Bean
    @ConditionalOnMissingBean(LockRegistry.class)
    VarveLockRegistry varveLockRegistry(VarveClient client) {
      return new VarveLockRegistry(client, PREFIX, VarveLock.DEFAULT_LEASE);
    }
  }

  @ConditionalOnClass(LockProvider.class)
  static final class ShedLockConfiguration {
    @Bean
    @ConditionalOnMissingBean(LockProvider.class)
    VarveLockProvider varveLockProvider(VarveClient client) {
      return new VarveLockProvider(client, PREFIX);
    }
  }
}
