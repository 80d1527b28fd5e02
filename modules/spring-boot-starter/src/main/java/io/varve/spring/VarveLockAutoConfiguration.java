package io.varve.spring;

import io.varve.client.VarveClient;
import io.varve.client.VarveLock;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Creates a {@link VarveLockRegistry} for the keys below {@code locks/}, if the application has
 * Spring Integration and no {@code LockRegistry} of its own.
 */
@AutoConfiguration(after = VarveClientAutoConfiguration.class)
@ConditionalOnClass(LockRegistry.class)
@ConditionalOnSingleCandidate(VarveClient.class)
public final class VarveLockAutoConfiguration {
  @Bean
  @ConditionalOnMissingBean(LockRegistry.class)
  VarveLockRegistry varveLockRegistry(VarveClient client) {
    return new VarveLockRegistry(client, "locks/", VarveLock.DEFAULT_LEASE);
  }
}
