package io.varve.web.gate;

import io.varve.cluster.GroupMember;
import io.varve.session.StoreSessions;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Configures the {@link LeaderGate} of a node in a group. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnBooleanProperty("varve.cluster.enabled")
final class ClusterSetup {
  @Bean
  Forwarder forwarder(GroupMember member, GroupHttp http) {
    return new Forwarder(member.nodeId(), http, Forwarder.TIMEOUT);
  }

  @Bean
  LeaderGate leaderGate(
      GroupMember member, Forwarder forwarder, StoreSessions sessions, Problems problems) {
    return new LeaderGate(member, sessions, forwarder, problems);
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
