package io.varve.config;

import io.varve.client.VarveClient;
import io.varve.config.settings.MirrorProperties;
import io.varve.mirror.Mirror;
import io.varve.mirror.MirrorRegistry;
import io.varve.store.StoreManager;
import java.net.URI;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Configures the mirrors of other stores. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(MirrorProperties.class)
final class MirrorConfiguration {
  @Bean(destroyMethod = "close")
  MirrorRegistry mirrors(
      MirrorProperties properties,
      StoreManager storeManager,
      SslBundles bundles,
      InstantSource clock) {
    List<Mirror> mirrors =
        properties.mirrors().entrySet().stream()
            .filter(entry -> entry.getValue().enabled())
            .map(
                entry ->
                    new Mirror(
                        entry.getValue().toSettings(entry.getKey()),
                        storeManager,
                        client(entry.getValue(), bundles),
                        clock))
            .toList();
    return new MirrorRegistry(storeManager, mirrors);
  }

  private static VarveClient client(MirrorProperties.Mirror source, SslBundles bundles) {
    VarveClient.Builder client =
        VarveClient.builder(
            source.uris().getFirst(), source.uris().stream().skip(1).toArray(URI[]::new));
    Path tokenFile = source.tokenFile();
    if (tokenFile != null) {
      client.tokenFile(tokenFile);
    }
    if (source.sslBundle() != null) {
      client.sslContext(bundles.getBundle(source.sslBundle()).createSslContext());
    }
    return client.build();
  }

  /** Starts the mirrors after everything else, and stops them first. */
  @Bean
  SmartLifecycle mirrorsLifecycle(MirrorRegistry mirrors) {
    return new OneTimeLifecycle(OneTimeLifecycle.Phase.LAST) {
      @Override
      void onStart() {
        mirrors.start();
      }

      @Override
      void onStop() {
        mirrors.close();
      }
    };
  }
}
