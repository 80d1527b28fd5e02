package io.varve.cluster.consistency;

import io.varve.checkpoint.CheckpointEngine;
import io.varve.checkpoint.CheckpointReader;
import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.peer.PeerClient;
import io.varve.cluster.raft.LocalRaftServer;
import io.varve.cluster.replica.ReplicatedStore;
import io.varve.model.StoreErrors;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the stores of a cluster, on a schedule and on demand, and repairs the store of this node
 * if it differs or is corrupt. Thread-safe.
 */
public final class ConsistencyChecker implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ConsistencyChecker.class);

  private static final long POLL_MS = 100;

  private final Duration interval;
  private final ReplicatedStore store;
  private final Host host;
  private final ConsistencyRpc calls;
  private final StoreComparer comparer;
  private final RepairTransfer transfer;

  /** One thread for each task, since comparisons and repairs take long. */
  private final ScheduledExecutorService threads =
      Executors.newScheduledThreadPool(
          3, Thread.ofPlatform().name("varve-consistency-", 1).daemon().factory());

  /** Held for a comparison that this node runs. */
  private final ReentrantLock comparing = new ReentrantLock();

  /**
   * The parts of its node that a repair needs.
   *
   * @param supervisor the single thread that starts and stops the Raft server
   * @param transferLeadership transfers leadership if this node has it
   */
  public record Host(
      LocalRaftServer node, ExecutorService supervisor, Runnable transferLeadership) {}

  /** Creates a checker that does nothing until {@link #start}. */
  public ConsistencyChecker(
      ClusterSettings settings,
      ReplicatedStore store,
      PeerClient peerClient,
      Host host,
      CheckpointEngine engine) {
    this.host = host;
    this.interval = settings.compareInterval();
    this.store = store;
    this.calls = new ConsistencyRpc(host.node().id(), host.node()::locate, peerClient::channelTo);
    this.comparer = new StoreComparer(store, calls);
    this.transfer = new RepairTransfer(store, calls, new CheckpointReader(engine));
  }

  /** Starts to serve the other nodes, and starts the schedule and the repairs. Called once. */
  public void start() {
    Map<ConsistencyRpc.Method, ConsistencyRpc.Handler> handlers =
        new EnumMap<>(comparer.handlers());
    handlers.put(ConsistencyRpc.Method.COPY, transfer::send);
    host.node().serve(calls.service(handlers));
    StoreRepair repair = new StoreRepair(store, comparer, transfer, host);
    repeat(repair::runOnce);
    repeat(repair::closeIfJustQuarantined);
    if (interval.isPositive()) {
      repeat(this::compareIfDue);
    }
  }

  private interface Task {
    void run() throws InterruptedException;
  }

  private void repeat(Task task) {
    Runnable guarded =
        () -> {
          try {
            task.run();
          } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
          } catch (RuntimeException e) {
            log.warn("The task that compares and repairs stores has failed, and is retried", e);
          }
        };
    var _ = threads.scheduleWithFixedDelay(guarded, 0, POLL_MS, TimeUnit.MILLISECONDS);
  }

  /**
   * Compares the stores if a comparison is due. Every node knows the time of the last comparison,
   * so a new leader keeps the schedule.
   */
  private void compareIfDue() {
    if (store.isLeading()
        && comparer.sinceCompared().compareTo(interval) >= 0
        && host.node().members().size() > 1) {
      var _ = compare();
    }
  }

  /**
   * Compares the stores of all members, and tells each member its verdict. If this node is already
   * running a comparison, this method first waits for it. Throws {@code STORE_UNAVAILABLE} if there
   * are no members.
   */
  public DigestComparison compare() {
    List<RaftPeer> peers = List.copyOf(host.node().members());
    if (peers.isEmpty()) {
      throw StoreErrors.unavailable("This node is not a member of a cluster. Try another node.");
    }
    comparing.lock();
    try {
      DigestComparison comparison = comparer.compare(peers);
      comparer.announce(comparison, peers);
      return comparison;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw StoreErrors.shuttingDown();
    } finally {
      comparing.unlock();
    }
  }

  /** Whether the last comparison in which this node took part found no majority. */
  public boolean isUndecided() {
    return comparer.isUndecided();
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
