package io.varve.web.gate;

import io.varve.cluster.ClusterNode;
import io.varve.session.StoreManager;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Configures the {@link LeaderRoutingFilter} of a node in a group. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnBooleanProperty("varve.cluster.enabled")
final class LeaderRoutingConfiguration {
  @Bean
  Forwarder forwarder(ClusterNode member, ClusterHttpSettings http) {
    return new Forwarder(member.nodeId(), http, Forwarder.TIMEOUT);
  }

  @Bean
  LeaderRoutingFilter leaderGate(
      ClusterNode member, Forwarder forwarder, StoreManager sessions, Problems problems) {
    return new LeaderRoutingFilter(member, sessions, forwarder, problems);
  }

  @Bean
  ApplicationListener<WebServerInitializedEvent> forwarderWarmUp(Forwarder forwarder) {
    return event -> {
      if (event.getApplicationContext().getServerNamespace() == null) { // not the management port
        forwarder.warmUp(event.getWebServer().getPort());
      }
    };
  }
}
