package io.varve.cluster.consistency;

import io.varve.checkpoint.CheckpointEngine;
import io.varve.checkpoint.CheckpointReader;
import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.peer.PeerClient;
import io.varve.cluster.raft.LocalRaftServer;
import io.varve.cluster.replica.ReplicatedStore;
import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.protocol.RaftPeer;

/**
 * Compares the stores of a cluster, on a schedule and on demand, and repairs the store of this node
 * if it differs or is corrupt. Thread-safe.
 */
public final class ConsistencyChecker {

  private final Duration interval;
  private final ReplicatedStore store;
  private final LocalRaftServer node;
  private final StoreComparer comparer;
  private final StoreRepair repair;

  /** Held for a comparison that this node runs. */
  private final ReentrantLock comparing = new ReentrantLock();

  /** Creates the checker, which serves the other nodes from now on. */
  public ConsistencyChecker(
      ClusterSettings settings,
      ReplicatedStore store,
      PeerClient peerClient,
      LocalRaftServer node,
      CheckpointEngine engine) {
    var calls = new ConsistencyRpc(node.id(), node::locate, peerClient::channelTo);
    var transfer = new RepairTransfer(store, calls, new CheckpointReader(engine));
    this.node = node;
    this.interval = settings.compareInterval();
    this.store = store;
    this.comparer = new StoreComparer(store, calls);
    this.repair = new StoreRepair(store, comparer, transfer, node);
    comparer.methods().forEach(method -> node.serve(calls.service(method)));
    node.serve(calls.service(transfer.method()));
  }

  public StoreRepair repair() {
    return repair;
  }

  /** Records corruption that the store has found. May wait for the disk. */
  public void checkStore() {
    try {
      StoreException corruption =
          store.quarantine().needsRepair() ? null : store.sessions().store().integrity().damage();
      if (corruption != null) {
        store.quarantine().recordCorruption(corruption);
      }
    } catch (StoreException _) {
      // The store is not open at the moment.
    }
  }

  /** Whether a comparison is due. Every node knows that, so a new leader keeps the schedule. */
  public boolean isDue() {
    return interval.isPositive() && comparer.sinceCompared().compareTo(interval) >= 0;
  }

  /**
   * Compares the stores of all members, and tells each member its verdict. If this node is already
   * running a comparison, this method first waits for it. Throws {@code STORE_UNAVAILABLE} if there
   * are no members.
   */
  public DigestComparison compare() {
    List<RaftPeer> peers = List.copyOf(node.members());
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
}
