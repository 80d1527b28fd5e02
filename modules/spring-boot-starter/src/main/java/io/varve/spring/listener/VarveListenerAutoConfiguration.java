package io.varve.spring.listener;

import io.micrometer.observation.ObservationRegistry;
import io.varve.client.VarveClient;
import io.varve.spring.VarveClientAutoConfiguration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.context.annotation.Bean;

/**
 * Runs the methods with {@link VarveListener}. It applies without a client too, so that a listener
 * without one stops the start instead of doing nothing.
 */
@AutoConfiguration(after = VarveClientAutoConfiguration.class)
public final class VarveListenerAutoConfiguration {
  @Bean
  @ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
  VarveListenerRegistry varveListenerRegistry(
      ConfigurableListableBeanFactory beans,
      ObjectProvider<VarveClient> clients,
      ObjectProvider<ObservationRegistry> observations) {
    // The client is created first, so it is closed after the last job is given back.
    return new VarveListenerRegistry(
        beans, clients.getIfUnique(), observations.getIfUnique(() -> ObservationRegistry.NOOP));
  }
}
