package io.varve.config;

import io.micrometer.observation.ObservationHandler.FirstMatchingCompositeObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.propagation.Propagator;
import io.varve.tracing.RequestSpanHandler;
import io.varve.tracing.TracingFilter;
import io.varve.tracing.TransactionSpanHandler;
import io.varve.web.request.ApiFilter;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;

/**
 * Creates the spans of requests and transactions. Spring Boot provides the tracer, the export, the
 * ids in log lines and the exemplars. Not loaded unless an endpoint for traces is set.
 */
@Configuration(proxyBeanMethods = false)
@Conditional(OnTracingEndpoint.class)
final class TracingConfiguration {
  /** Ignores the observations of libraries, which may contain keys, and creates no meters. */
  @Bean
  ObservationRegistry observationRegistry(Tracer tracer, Propagator propagator) {
    var handlers =
        new FirstMatchingCompositeObservationHandler(
            new RequestSpanHandler(tracer, propagator), new TransactionSpanHandler(tracer));
    ObservationRegistry registry = ObservationRegistry.create();
    registry
        .observationConfig()
        .observationPredicate((_, context) -> handlers.supportsContext(context))
        .observationHandler(handlers);
    return registry;
  }

  /** Traces only the API, because most traces would otherwise be probes and scrapes. */
  @Bean
  ApiFilter tracingFilter(ObservationRegistry observations) {
    var tracing = new TracingFilter(observations);
    return (request, response, chain) -> {
      if (request.getServletPath().startsWith("/v1/")) { // decoded, as routes are
        tracing.doFilter(request, response, (_, _) -> chain.proceed(response));
      } else {
        chain.proceed(response);
      }
    };
  }
}
