package io.varve.config;

import io.varve.cluster.ClusterNode;
import io.varve.cluster.model.ClusterSettings;
import io.varve.config.settings.ClusterProperties;
import io.varve.runtime.ListenerLog;
import io.varve.store.StoreManager;
import java.time.Duration;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Joins the cluster once the store is open, and leaves it before the store is closed. */
@Order(Ordered.HIGHEST_PRECEDENCE) // before any listener begins the shutdown
final class ClusterLifecycle extends OneTimeLifecycle
    implements ApplicationListener<ContextClosedEvent> {
  private final ClusterNode member;
  private final StoreManager storeManager;
  private final ClusterSettings settings;
  private final Duration stopTimeout;

  ClusterLifecycle(
      ClusterNode member,
      StoreManager storeManager,
      ClusterProperties cluster,
      ClusterSettings settings) {
    super(Phase.CLUSTER);
    this.settings = settings;
    this.stopTimeout = cluster.stopTimeout();
    this.member = member;
    this.storeManager = storeManager;
  }

  @Override
  void onStart() {
    member.start(storeManager);
    ListenerLog.log(settings.bindAddress(), settings.port(), "the other nodes");
  }

  /** Ensures that the cluster keeps a majority and a leader while this web server stops. */
  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    if (!isRunning()) {
      return;
    }
    member.awaitQuorumOfOthers(stopTimeout);
    member.transferLeadership();
  }

  @Override
  void onStop() {
    member.close();
  }
}
