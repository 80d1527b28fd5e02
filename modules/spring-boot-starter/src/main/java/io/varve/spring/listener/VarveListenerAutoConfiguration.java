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
 * Auto-configuration that runs the methods annotated with {@link VarveListener}. This configuration
 * applies even if the application has no Varve client. A listener without a client then makes the
 * startup fail, instead of silently handling no jobs.
 */
@AutoConfiguration(after = VarveClientAutoConfiguration.class)
public final class VarveListenerAutoConfiguration {
  @Bean
  @ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
  VarveListenerRegistry varveListenerRegistry(
      ConfigurableListableBeanFactory beans,
      ObjectProvider<VarveClient> clients,
      ObjectProvider<ObservationRegistry> observations) {
    // Getting the client here makes Spring close the client after the registry, and therefore after
    // the last job has been returned to its queue.
    return new VarveListenerRegistry(
        beans, clients.getIfUnique(), observations.getIfUnique(() -> ObservationRegistry.NOOP));
  }
}
