package io.varve.web.data;

import io.micrometer.observation.ObservationRegistry;
import io.varve.store.SessionScope;
import io.varve.web.limits.Bulkheads;
import io.varve.web.limits.ByteBudget;
import io.varve.web.limits.WebLimits;
import io.varve.web.limits.WorkPools;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Configures the limits and pools of requests. */
@Configuration(proxyBeanMethods = false)
final class RequestExecutionConfiguration {
  @Bean
  ByteBudget byteBudget(WebLimits limits) {
    return new ByteBudget(limits.bytesInFlight());
  }

  @Bean
  Bulkheads bulkheads(WebLimits limits) {
    return new Bulkheads(limits.concurrency(), System::nanoTime);
  }

  @Bean
  WorkPools workPools(
      WebLimits limits, SessionScope session, ObjectProvider<ObservationRegistry> observations) {
    return new WorkPools(
        limits.pools(), session, observations.getIfAvailable(() -> ObservationRegistry.NOOP));
  }
}
