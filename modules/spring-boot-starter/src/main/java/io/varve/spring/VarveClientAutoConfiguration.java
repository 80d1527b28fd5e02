package io.varve.spring;

import io.micrometer.observation.ObservationRegistry;
import io.varve.client.VarveClient;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import tools.jackson.databind.json.JsonMapper;

/**
 * Auto-configuration that creates a {@link VarveClient} if the property {@code varve.client.url} is
 * set, or if the application has a {@link VarveConnectionDetails} bean. If the application has an
 * {@link ObservationRegistry}, the client records metrics and traces.
 */
@AutoConfiguration
@Conditional(VarveClientAutoConfiguration.OnConnection.class)
@EnableConfigurationProperties(VarveClientProperties.class)
public final class VarveClientAutoConfiguration {
  @Bean
  @ConditionalOnMissingBean
  VarveConnectionDetails varveConnectionDetails(
      VarveClientProperties properties, ObjectProvider<SslBundles> bundles) {
    return new PropertiesConnectionDetails(properties, name -> bundles.getObject().getBundle(name));
  }

  @Bean
  @ConditionalOnMissingBean
  VarveClient varveClient(
      VarveClientProperties properties,
      VarveConnectionDetails connection,
      ObjectProvider<JsonMapper> mappers,
      ObjectProvider<ObservationRegistry> observations,
      ObjectProvider<VarveClientCustomizer> customizers) {
    VarveClient.Builder client = properties.builder(connection);
    mappers.ifUnique(client::jsonMapper);
    observations.ifUnique(registry -> client.observer(new MicrometerAttemptObserver(registry)));
    client.beforeWrite(VarveTransactionManager::requireNoTransaction);
    customizers.orderedStream().forEach(customizer -> customizer.customize(client));
    return client.build();
  }

  static final class OnConnection extends AnyNestedCondition {
    OnConnection() {
      super(ConfigurationPhase.REGISTER_BEAN);
    }

    @ConditionalOnProperty("varve.client.url")
    static final class Url {}

    @ConditionalOnProperty("varve.client.url[0]")
    static final class ListOfUrls {}

    @ConditionalOnBean(VarveConnectionDetails.class)
    static final class Details {}
  }
}
