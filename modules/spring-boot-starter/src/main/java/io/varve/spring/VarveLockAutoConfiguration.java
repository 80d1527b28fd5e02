package io.varve.spring;

import io.varve.client.VarveClient;
import io.varve.client.lock.VarveLock;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Auto-configuration for distributed locks, whose keys have the prefix {@code locks/}. It creates a
 * {@link VarveLockRegistry} if Spring Integration is on the class path, and a {@link
 * VarveLockProvider} if ShedLock is on the class path. Neither bean is created if the application
 * defines its own bean of the same interface.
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
