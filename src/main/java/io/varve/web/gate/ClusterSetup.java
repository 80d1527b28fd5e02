package io.varve.web.gate;

import io.varve.cluster.GroupMember;
import io.varve.session.StoreSessions;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Configures the {@link LeaderGate} of a node in a group. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnBooleanProperty("varve.cluster.enabled")
final class ClusterSetup {
  @Bean
  LeaderGate leaderGate(
      GroupMember member, GroupHttp http, StoreSessions sessions, Problems problems) {
    return new LeaderGate(
        member, sessions, new Forwarder(member.nodeId(), http, Forwarder.TIMEOUT), problems);
  }
}
