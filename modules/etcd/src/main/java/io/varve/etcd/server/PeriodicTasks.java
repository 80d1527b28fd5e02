package io.varve.etcd.server;

import io.varve.etcd.model.EtcdException;
import io.varve.etcd.node.Node;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends overdue leases while this node is the leader, and does the other periodic work of the API.
 */
final class PeriodicTasks implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(PeriodicTasks.class);
  private static final long INTERVAL_MS = 100;

  private final Node node;
  private final Keyspaces keyspaces;
  private final Router router;

  /** The timer has two threads, so that a hanging commit does not hide the loss of the leader. */
  private final ScheduledExecutorService timer =
      Executors.newScheduledThreadPool(
          2, Thread.ofPlatform().name("varve-etcd-timer-", 1).daemon().factory());

  /** The last failure, kept so that a repeated failure is logged only once. */
  private volatile String lastFailure = "";

  PeriodicTasks(Node node, Keyspaces keyspaces, Router router) {
    this.node = node;
    this.keyspaces = keyspaces;
    this.router = router;
  }

  void start() {
    node.refresh();
    every(INTERVAL_MS, node::refresh);
    every(INTERVAL_MS, this::expire);
    every(1000, () -> keyspaces.current().store().pinNewest());
  }

  private void every(long intervalMs, Runnable task) {
    var _ = timer.scheduleWithFixedDelay(() -> run(task), 0, intervalMs, TimeUnit.MILLISECONDS);
  }

  private void expire() {
    while (node.isLeader() && keyspaces.current().leases().hasOverdue() && !timer.isShutdown()) {
      router.leading().leases().expireOverdue();
    }
  }

  /**
   * Runs a task. No error is logged for an unavailable or full store, because the store logs that
   * state itself.
   */
  private void run(Runnable task) {
    try {
      task.run();
    } catch (EtcdException e) {
      log.debug("The periodic work of the etcd API must wait for the store: {}", e.text());
    } catch (RuntimeException | Error e) {
      if (!String.valueOf(e).equals(lastFailure)) {
        lastFailure = String.valueOf(e);
        log.error("The periodic work of the etcd API has failed and will be retried.", e);
      }
    }
  }

  /** Stops the timer without interrupting it, because a committing thread may be writing a file. */
  @Override
  public void close() {
    timer.shutdown();
  }
}
