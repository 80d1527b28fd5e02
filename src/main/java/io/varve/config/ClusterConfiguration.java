package io.varve.config;

import io.varve.backpressure.WriteAdmission;
import io.varve.checkpoint.CheckpointEngine;
import io.varve.clock.StoreClock;
import io.varve.cluster.ClusterNode;
import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.replica.ReplicatedStore;
import io.varve.config.settings.ClusterProperties;
import io.varve.config.settings.SharedSettings;
import io.varve.config.settings.StoreProperties;
import io.varve.metrics.ClusterMeters;
import io.varve.security.AccessList;
import io.varve.store.StoreManager;
import io.varve.web.forward.ForwardingTlsSettings;
import io.varve.web.http.NodeHeader;
import io.varve.web.watch.ReadinessMonitor;
import java.time.Duration;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.health.application.LivenessStateHealthIndicator;
import org.springframework.boot.health.application.ReadinessStateHealthIndicator;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.WebServerSslBundle;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Configures this node as a member of a cluster. Not loaded for a standalone store. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnBooleanProperty("varve.cluster.enabled")
@EnableConfigurationProperties(ClusterProperties.class)
@Import({ClusterLifecycle.class, ClusterMeters.class})
final class ClusterConfiguration {
  private static final int DEFAULT_HTTP_PORT = 8080;
  private static final String READINESS_SCHEDULER = "readinessScheduler";
  private static final Duration READINESS_INTERVAL = Duration.ofMillis(250);

  @Bean
  ClusterSettings clusterSettings(
      ClusterProperties cluster,
      StoreProperties store,
      ServerProperties server,
      SslBundles bundles) {
    int httpPort = server.getPort() == null ? DEFAULT_HTTP_PORT : server.getPort();
    return cluster.toSettings(store, httpPort, bundles);
  }

  @Bean
  NodeHeader nodeHeader(ClusterSettings settings) {
    return new NodeHeader(settings.nodeId());
  }

  /** Creates the replicated store, which the {@link ClusterNode} closes. */
  @Bean(destroyMethod = "")
  ReplicatedStore replicatedStore(StoreProperties store, ClusterSettings settings) {
    return new ReplicatedStore(store.dataDir(), settings);
  }

  @Bean
  LocalNodeProfile localNodeProfile(
      ClusterSettings settings,
      Environment environment,
      AccessList access,
      ServerProperties server,
      SslBundles bundles) {
    var profile = new LocalNodeProfile(SharedSettings.of(environment), access);
    Ssl ssl = server.getSsl();
    if (ssl != null && ssl.isEnabled()) {
      String host = settings.self().address().getHostString();
      profile.setApiBundle(WebServerSslBundle.get(ssl, bundles), host);
      String name = ssl.getBundle();
      if (name != null && !name.isBlank()) {
        bundles.addBundleUpdateHandler(name, updated -> profile.setApiBundle(updated, host));
      }
    }
    return profile;
  }

  /** Creates the node, which {@link ClusterLifecycle} starts and closes. */
  @Bean(destroyMethod = "")
  ClusterNode clusterNode(
      ClusterSettings settings,
      ReplicatedStore replicated,
      StoreClock clock,
      CheckpointEngine engine,
      WriteAdmission admission,
      LocalNodeProfile profile) {
    return new ClusterNode(
        settings, replicated, clock, engine, () -> admission.policy().isDiskFull(), profile);
  }

  /**
   * Returns how nodes reach each other's HTTP API. If the API uses TLS, the nodes present their
   * cluster certificates.
   */
  @Bean
  ForwardingTlsSettings clusterHttpSettings(
      ClusterNode node, ClusterProperties cluster, ServerProperties server, SslBundles bundles) {
    if (server.getSsl() == null || !server.getSsl().isEnabled()) {
      return new ForwardingTlsSettings(null);
    }
    if (cluster.sslBundle() == null) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.cluster.ssl-bundle",
          null,
          "The HTTP API is encrypted, so the nodes need an SSL bundle to forward requests to the"
              + " leader. Set it to the name of a bundle below spring.ssl.bundle.");
    }
    return new ForwardingTlsSettings(
        ClusterProperties.certificates(bundles, cluster.sslBundle())
            .forHttp(node::isApiCertificate));
  }

  @Bean(name = READINESS_SCHEDULER, defaultCandidate = false)
  ThreadPoolTaskScheduler readinessScheduler() {
    return JobsConfiguration.scheduler("varve-readiness-");
  }

  /**
   * Starts the timer that ends watches while this node is not ready. The grace period of two
   * election timeouts plus a margin covers an election whose first vote is split.
   */
  @Bean
  ApplicationRunner readinessTimer(
      ClusterNode member,
      StoreManager storeManager,
      ClusterProperties cluster,
      @Qualifier(READINESS_SCHEDULER) ThreadPoolTaskScheduler scheduler) {
    Duration grace = cluster.electionTimeout().multipliedBy(5).dividedBy(2);
    var monitor =
        new ReadinessMonitor(
            member::isReady, () -> storeManager.latest().feed(), grace, System::nanoTime);
    return _ -> {
      var _ = scheduler.scheduleWithFixedDelay(monitor::runOnce, READINESS_INTERVAL);
    };
  }

  /**
   * Replaces Spring Boot's indicator of the same name. The node is asked at each probe, because a
   * rolling upgrade continues with the next node as soon as this node is ready.
   */
  @Bean
  ReadinessStateHealthIndicator readinessStateHealthIndicator(
      ApplicationAvailability availability, ClusterNode member) {
    return new ReadinessStateHealthIndicator(availability) {
      @Override
      protected AvailabilityState getState(ApplicationAvailability application) {
        return member.isReady() ? super.getState(application) : ReadinessState.REFUSING_TRAFFIC;
      }
    };
  }

  /** Replaces Spring Boot's indicator of the same name, so that a hung node is restarted. */
  @Bean
  LivenessStateHealthIndicator livenessStateHealthIndicator(
      ApplicationAvailability availability, ClusterNode member) {
    return new LivenessStateHealthIndicator(availability) {
      @Override
      protected AvailabilityState getState(ApplicationAvailability application) {
        return member.isHung() ? LivenessState.BROKEN : super.getState(application);
      }
    };
  }
}
