package io.varve.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.java11.instrument.binder.jdk.MicrometerHttpClient;
import io.micrometer.observation.ObservationRegistry;
import io.varve.client.VarveClient;
import java.net.URI;
import java.net.http.HttpRequest;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;

/**
 * Creates a {@link VarveClient} and its health indicator if {@code varve.client.url} is set. The
 * client has metrics and traces if {@code micrometer-java11} is on the class path.
 */
@AutoConfiguration
@ConditionalOnProperty("varve.client.url")
@EnableConfigurationProperties(VarveClientProperties.class)
public final class VarveClientAutoConfiguration {
  /** Creates the client, unless the application defines its own. */
  @Bean
  @ConditionalOnMissingBean
  VarveClient varveClient(
      VarveClientProperties properties,
      ObjectProvider<SslBundles> bundles,
      ObjectProvider<VarveClientCustomizer> customizers) {
    List<URI> urls = properties.url();
    VarveClient.Builder client =
        VarveClient.builder(urls.get(0), urls.subList(1, urls.size()).toArray(URI[]::new))
            .connectTimeout(properties.connectTimeout())
            .requestTimeout(properties.requestTimeout());
    if (properties.token() != null) {
      client.token(properties.token());
    }
    if (properties.sslBundle() != null) {
      client.sslContext(bundles.getObject().getBundle(properties.sslBundle()).createSslContext());
    }
    customizers.orderedStream().forEach(customizer -> customizer.customize(client));
    return client.build();
  }

  @ConditionalOnClass(MicrometerHttpClient.class)
  static final class ObservationConfiguration {
    /** The {@code uri} tag leaves out keys, which would each get a meter. */
    private static final Pattern CALL = Pattern.compile("/v1/[^/]+");

    @Bean
    VarveClientCustomizer varveClientObservation(
        ObjectProvider<MeterRegistry> meters, ObjectProvider<ObservationRegistry> observations) {
      return client ->
          meters.ifAvailable(
              registry ->
                  client.instrument(
                      http ->
                          MicrometerHttpClient.instrumentationBuilder(http, registry)
                              .observationRegistry(
                                  observations.getIfAvailable(() -> ObservationRegistry.NOOP))
                              .uriMapper(ObservationConfiguration::call)
                              .build()));
    }

    private static String call(HttpRequest request) {
      Matcher call = CALL.matcher(request.uri().getRawPath());
      return call.find() ? call.group() : "";
    }
  }

  @ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
  static final class HealthConfiguration {
    @Bean
    @ConditionalOnMissingBean(name = "varveHealthIndicator")
    @ConditionalOnEnabledHealthIndicator("varve")
    HealthIndicator varveHealthIndicator(VarveClient client) {
      return new VarveHealthIndicator(client);
    }
  }
}
