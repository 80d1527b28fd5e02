package io.varve.config;

import io.varve.cluster.ClusterNode;
import io.varve.cluster.model.ClusterSettings;
import io.varve.config.settings.ClusterProperties;
import io.varve.runtime.ListenerLog;
import io.varve.store.StoreManager;
import java.time.Duration;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Joins the cluster once the store is open, and leaves it before the store is closed. */
@Order(Ordered.HIGHEST_PRECEDENCE) // before any listener begins the shutdown
final class ClusterLifecycle implements SmartLifecycle, ApplicationListener<ContextClosedEvent> {
  /** The node starts after the store, and before the jobs and the web server. */
  private static final int PHASE = Integer.MIN_VALUE + 2000;

  private final ClusterNode member;
  private final StoreManager storeManager;
  private final ClusterSettings settings;
  private final Duration stopTimeout;
  private volatile boolean isRunning;

  ClusterLifecycle(
      ClusterNode member,
      StoreManager storeManager,
      ClusterProperties cluster,
      ClusterSettings settings) {
    this.settings = settings;
    this.stopTimeout = cluster.stopTimeout();
    this.member = member;
    this.storeManager = storeManager;
  }

  @Override
  public int getPhase() {
    return PHASE;
  }

  /** Returns false, because a member can be started only once in a process. */
  @Override
  public boolean isPauseable() {
    return false;
  }

  @Override
  public void start() {
    member.start(storeManager);
    ListenerLog.log(settings.bindAddress(), settings.port(), "the other nodes");
    isRunning = true;
  }

  /** Ensures that the cluster keeps a majority and a leader while this web server stops. */
  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    if (!isRunning) {
      return;
    }
    member.awaitQuorumOfOthers(stopTimeout);
    member.transferLeadership();
  }

  @Override
  public void stop() {
    isRunning = false;
    member.close();
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }
}
