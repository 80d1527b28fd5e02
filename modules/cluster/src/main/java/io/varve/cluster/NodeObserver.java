package io.varve.cluster;

import io.varve.cluster.control.NodeView;
import io.varve.cluster.control.NodeView.Fact;
import io.varve.cluster.model.RaftView;
import io.varve.cluster.peer.PeerConnection;
import io.varve.cluster.peer.PeerRegistry;
import io.varve.cluster.raft.RaftSampler;
import io.varve.cluster.replica.Proposal;
import io.varve.cluster.replica.RaftStateMachine;
import io.varve.cluster.replica.ReplicatedStore;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Samples the node for its controller, and wakes the controller when Raft reports a change. */
final class NodeObserver implements RaftStateMachine.Listener {
  private static final Logger log = LoggerFactory.getLogger(NodeObserver.class);

  private final ControlLoop loop;
  private final BooleanSupplier isDiskFull;
  private final AtomicBoolean hasLogFailed = new AtomicBoolean();
  private volatile Election election = new Election(-1, () -> false);

  /** A copy of {@link RaftFiles#isFounder}, because the disk may hang. */
  private volatile boolean isFounder;

  private record Election(long term, BooleanSupplier lasts) {}

  NodeObserver(ControlLoop loop, BooleanSupplier isDiskFull) {
    this.loop = loop;
    this.isDiskFull = isDiskFull;
  }

  @Override
  public void onElected(long term, BooleanSupplier isElected) {
    election = new Election(term, isElected);
    loop.wake();
  }

  @Override
  public void onLogFailure() {
    hasLogFailed.set(true);
    loop.wake();
  }

  @Override
  public void onChange() {
    loop.wake();
  }

  /** Whether this node leads the term now, and has applied all earlier entries. */
  boolean isElected(long term) {
    Election last = election;
    return last.term == term && last.lasts.getAsBoolean();
  }

  void setFounder(boolean isFounderNow) {
    isFounder = isFounderNow;
  }

  /** Returns the current view, and updates the connections and the lag. For one thread. */
  NodeView sample(NodeParts parts) {
    if (hasLogFailed.getAndSet(false)) {
      parts.node().markFailed();
    }
    RaftView raft = RaftSampler.sample(parts.node());
    boolean isElected = false;
    try {
      RaftServer.Division division = parts.node().division();
      parts
          .peers()
          .update(
              division == null ? List.of() : division.getRaftConf().getAllPeers(),
              parts.node()::locate);
      parts.peers().handshakes().forEach(parts.node().addresses()::learn);
      parts.monitor().update();
      parts.peers().setIdle(loop.status().isIdle());
      isElected = raft.role() == RaftView.Role.LEADER && isElected(raft.term());
    } catch (RuntimeException e) {
      log.debug("The Raft server cannot be sampled while it starts or stops", e);
    }
    Set<Fact> facts = EnumSet.noneOf(Fact.class);
    for (Fact fact : Fact.values()) {
      if (holds(fact, parts, isElected)) {
        facts.add(fact);
      }
    }
    Proposal oldest = parts.store().oldestProposal();
    return new NodeView(
        raft,
        facts,
        parts.store().position().applied().entry().getIndex(),
        oldest == null
            ? null
            : new NodeView.Pending(raft.term(), oldest.position(), oldest.bytes()),
        peers(raft, parts.peers()),
        parts.settings().listed(),
        parts.clock().offsetMs());
  }

  private boolean holds(Fact fact, NodeParts parts, boolean isElected) {
    ReplicatedStore store = parts.store();
    return switch (fact) {
      case ELECTED -> isElected;
      case WRITABLE -> isElected && store.isLeading();
      case FOUNDER -> isFounder;
      case CAUGHT_UP -> parts.monitor().isCaughtUp();
      case LAGGING -> parts.monitor().isLagging();
      case DISK_FULL -> isDiskFull.getAsBoolean();
      case FLUSH_BLOCKED -> store.sessions().latest().store().replica().isFlushBlocked();
      case SNAPSHOT_WAITING -> store.isSnapshotWaitingForCommit();
      case COMPARISON_DUE -> parts.comparer().isDue();
      case NEEDS_REPAIR -> store.quarantine().needsRepair();
      case QUARANTINED -> store.quarantine().isActive();
      case STORE_CLOSED -> store.quarantine().isClosed();
      case OUTNUMBERED -> !parts.peers().reachesMajority() && !parts.peers().refusals().isEmpty();
      case DIVERGED -> store.divergence().isFound();
    };
  }

  private static Map<String, NodeView.Peer> peers(RaftView raft, PeerRegistry connections) {
    Map<String, NodeView.Peer> peers = new LinkedHashMap<>();
    for (String id : raft.quorum().voters()) {
      PeerConnection peer = connections.get(RaftPeerId.valueOf(id));
      if (peer != null) {
        Duration refusing = peer.refusingFor();
        peers.put(
            id,
            new NodeView.Peer(
                peer.member(),
                peer.isReachable(),
                peer.handshake(),
                refusing == null ? -1 : refusing.toMillis()));
      }
    }
    return peers;
  }
}
