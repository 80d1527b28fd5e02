package io.varve.cluster;

import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.DesiredMembersFile;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.MemberLifecycle;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.model.ShutdownPhase;
import io.varve.cluster.peer.Handshake;
import io.varve.cluster.peer.PeerClient;
import io.varve.cluster.peer.PeerRegistry;
import io.varve.cluster.raft.LocalRaftServer;
import io.varve.cluster.raft.QuorumCounter;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Delays the stop of this node while the cluster has no majority without it. */
final class ShutdownQuorumGuard {
  /*
   * Two nodes that are told to stop at once must not each count on the other. So a node enters
   * STOPPING before it asks the others, and counts none that is STOPPING. Of two nodes, the one
   * that asks later sees the phase of the other, as in Dekker's algorithm. A node that finds too
   * few returns to WAITING, where it counts again, and retries after a random time.
   */
  private static final Logger log = LoggerFactory.getLogger(ShutdownQuorumGuard.class);

  private static final long MIN_PAUSE_MS = 200;
  private static final long MAX_PAUSE_MS = 700;

  /**
   * The number of election timeouts after which this node stops waiting for a majority, if this
   * node was removed, the cluster has no leader, or all nodes are stopping. This time is longer
   * than an election takes.
   */
  private static final int GIVE_UP_TIMEOUTS = 6;

  /**
   * The shortest timeout of a node that the members file no longer lists. The leader may need the
   * vote of such a node to remove the node, and the node will not come back. Two other unlisted
   * nodes may have to finish their requests and stop first.
   */
  private static final Duration MIN_UNLISTED_TIMEOUT = Duration.ofMinutes(1);

  private final ClusterSettings settings;
  private final LocalRaftServer node;
  private final PeerRegistry peers;
  private final PeerClient peerClient;
  private final ClusterMonitor clusterMonitor;
  private final LeaderTransfer transfer;
  private final MemberLifecycle lifecycle;

  ShutdownQuorumGuard(
      ClusterSettings settings,
      LocalRaftServer node,
      PeerRegistry peers,
      PeerClient peerClient,
      ClusterMonitor clusterMonitor,
      LeaderTransfer transfer,
      MemberLifecycle lifecycle) {
    this.settings = settings;
    this.node = node;
    this.peers = peers;
    this.peerClient = peerClient;
    this.clusterMonitor = clusterMonitor;
    this.transfer = transfer;
    this.lifecycle = lifecycle;
  }

  /**
   * Returns once the other nodes have a majority, this node has no cluster to keep alive, or {@code
   * timeout} has passed. The node works as usual meanwhile. A later call returns at once, because
   * the node has started to stop by then, and the other nodes must not count on this node again.
   */
  void await(Duration timeout) throws InterruptedException {
    if (lifecycle.shutdownPhase() != ShutdownPhase.RUNNING) {
      return;
    }
    try {
      if (timeout.compareTo(MIN_UNLISTED_TIMEOUT) < 0 && isUnlisted()) {
        awaitDispensable(MIN_UNLISTED_TIMEOUT);
      } else if (!timeout.isZero()) {
        awaitDispensable(timeout);
      }
    } finally {
      lifecycle.enter(ShutdownPhase.STOPPING);
    }
  }

  private boolean isUnlisted() {
    DesiredMembersFile file = settings.membersFile();
    if (file == null) {
      return false;
    }
    file.reload();
    return file.members().stream().noneMatch(each -> each.id().equals(settings.nodeId()));
  }

  private void awaitDispensable(Duration timeout) throws InterruptedException {
    long startNanos = System.nanoTime();
    long neededNanos = startNanos;
    for (boolean isFirst = true; ; isFirst = false) {
      lifecycle.enter(ShutdownPhase.STOPPING);
      Map<RaftPeerId, Handshake> handshakes = handshakeAll(peers.reachable());
      if (isDispensable(handshakes)) {
        return;
      }
      lifecycle.enter(ShutdownPhase.WAITING);
      if (keepsClusterAlive(handshakes.values())) {
        neededNanos = System.nanoTime();
      } else if (hasPassed(giveUpTime(), neededNanos)) {
        log.info(
            "Node {} stops without waiting for a majority: it was removed, the cluster has no"
                + " leader, or all nodes are stopping",
            settings.nodeId());
        return;
      }
      if (hasPassed(timeout, startNanos)) {
        log.warn(
            "Node {} stops after waiting {} s (varve.cluster.stop-timeout), and the cluster loses"
                + " its majority. Writes fail until more members are running",
            settings.nodeId(),
            timeout.toSeconds());
        return;
      }
      if (isFirst) {
        log.warn(
            "The cluster would have no majority without this node. Node {} delays its shutdown"
                + " until more members are ready, for at most {} s (varve.cluster.stop-timeout)."
                + " Start the members that are down",
            settings.nodeId(),
            timeout.toSeconds());
      }
      transferLeadership(handshakes.values());
      Thread.sleep(ThreadLocalRandom.current().nextLong(MIN_PAUSE_MS, MAX_PAUSE_MS));
    }
  }

  private Duration giveUpTime() {
    return settings.electionTimeout().multipliedBy(GIVE_UP_TIMEOUTS);
  }

  private static boolean hasPassed(Duration time, long sinceNanos) {
    return System.nanoTime() - sinceNanos >= time.toNanos();
  }

  /**
   * Requests new handshakes, because the handshake of a probe may be older than the shutdown phase
   * of this node.
   */
  private Map<RaftPeerId, Handshake> handshakeAll(List<Member> nodes) {
    Map<RaftPeerId, Handshake> handshakes = new HashMap<>();
    for (Member member : nodes) {
      try {
        Handshake handshake = peerClient.handshake(member);
        handshakes.put(handshake.peerId(), handshake);
      } catch (IOException e) {
        log.debug("Cannot reach node {}", member.describe(), e);
      }
    }
    return handshakes;
  }

  /** Whether this node has no vote, is the only member, or the other nodes have a majority. */
  private boolean isDispensable(Map<RaftPeerId, Handshake> handshakes) {
    RaftServer.Division division = node.division();
    if (division == null) {
      return true;
    }
    RaftConfiguration members = division.getRaftConf();
    QuorumCounter quorum =
        new QuorumCounter(ids(members.getCurrentPeers()), ids(members.getPreviousPeers()));
    if (!quorum.voters().contains(node.id()) || quorum.voters().size() == 1) {
      return true;
    }
    for (RaftPeerId voter : quorum.voters()) {
      Handshake handshake = handshakes.get(voter);
      quorum.count(voter, handshake != null && stays(handshake));
    }
    return quorum.result().join();
  }

  private static List<RaftPeerId> ids(Collection<RaftPeer> members) {
    return members.stream().map(RaftPeer::getId).toList();
  }

  private static boolean stays(Handshake handshake) {
    MemberState state = handshake.state();
    return handshake.shutdownPhase() != ShutdownPhase.STOPPING
        && (state == MemberState.LEADER
            || state == MemberState.FOLLOWER
            || state == MemberState.DISK_FULL);
  }

  private boolean keepsClusterAlive(Collection<Handshake> members) {
    // A removed node may never get the entry that says so.
    return clusterMonitor.leader() != null
        && !node.isRemovedForLeader(members)
        && (members.stream().anyMatch(ShutdownQuorumGuard::isRunning)
            || handshakeAll(joining()).values().stream().anyMatch(ShutdownQuorumGuard::isRunning));
  }

  private static boolean isRunning(Handshake handshake) {
    return handshake.shutdownPhase() == ShutdownPhase.RUNNING;
  }

  /**
   * The listed nodes that are not members. One of these nodes may be receiving its copy of the
   * store.
   */
  private List<Member> joining() {
    List<String> members = ids(node.members()).stream().map(Member::idOf).toList();
    return settings.listed().stream().filter(each -> !members.contains(each.id())).toList();
  }

  /**
   * Transfers leadership to a node that is not stopping, because this node may be killed, and may
   * have an outdated list of members.
   */
  private void transferLeadership(Collection<Handshake> members) {
    try {
      if (lifecycle.state() == MemberState.LEADER) {
        members.stream()
            .filter(member -> isRunning(member) && stays(member))
            .min(Comparator.comparing(member -> member.state() == MemberState.DISK_FULL))
            .ifPresent(member -> transfer.to(member.nodeId()));
      }
    } catch (RuntimeException e) {
      log.debug("Cannot transfer leadership before the shutdown", e);
    }
  }
}
