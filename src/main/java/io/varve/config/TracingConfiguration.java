package io.varve.config;

import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.Tracer;
import io.varve.config.properties.TracingProperties;
import io.varve.tracing.ExemplarContext;
import io.varve.tracing.SpanExport;
import io.varve.tracing.Tracing;
import io.varve.tracing.TracingFilter;
import java.util.Objects;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.info.BuildProperties;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;

/** Configures tracing. Not loaded unless an endpoint for traces is set. */
@Configuration(proxyBeanMethods = false)
@Conditional(OnTracingEndpoint.class)
@EnableConfigurationProperties(TracingProperties.class)
@Import(ExemplarContext.class)
final class TracingConfiguration {
  @Bean(destroyMethod = "close")
  SpanExport spanExport(TracingProperties tracing, ObjectProvider<BuildProperties> build) {
    BuildProperties properties = build.getIfAvailable();
    String version = properties == null ? null : properties.getVersion();
    return new SpanExport(
        Objects.requireNonNull(tracing.endpoint()),
        tracing.sampling(),
        version == null ? "unknown" : version);
  }

  @Bean
  Tracer tracer(SpanExport export) {
    return Tracing.tracer(export);
  }

  @Bean
  ObservationRegistry observationRegistry(Tracer tracer, SpanExport export) {
    return Tracing.observations(tracer, Tracing.propagator(export));
  }

  /** Runs outside of all filters but the gate, so that requests are timed within their spans. */
  @Bean
  FilterRegistrationBean<TracingFilter> requestSpans(ObservationRegistry observations) {
    var registration = new FilterRegistrationBean<>(new TracingFilter(observations));
    registration.addUrlPatterns("/v1/*"); // probes and scrapes would be most of all traces
    registration.setOrder(Ordered.HIGHEST_PRECEDENCE + 1);
    return registration;
  }
}
