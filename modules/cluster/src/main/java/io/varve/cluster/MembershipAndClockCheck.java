package io.varve.cluster;

import io.varve.clock.StoreClock;
import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.Member;
import io.varve.cluster.peer.Handshake;
import io.varve.cluster.peer.PeerClient;
import io.varve.cluster.peer.PeerRegistry;
import io.varve.cluster.raft.LocalRaftServer;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks twice a second whether this node was removed, its clock is skewed, or another process has
 * its id. Thread-safe.
 */
final class MembershipAndClockCheck implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(MembershipAndClockCheck.class);

  private static final long INTERVAL_MS = 500;

  /**
   * The interval of the check for another process with this id, which needs a separate connection.
   */
  private static final long DUPLICATE_INTERVAL_MS = 5_000;

  /**
   * The number of consecutive checks after which this node counts as removed. One check is not
   * enough, because a node that has just been added may still hold handshakes from before its
   * addition.
   */
  private static final int CHECKS_UNTIL_REMOVED = 4;

  private final ClusterSettings settings;
  private final LocalRaftServer node;
  private final PeerRegistry peers;
  private final PeerClient peerClient;
  private final ClockSkewCheck clocks;
  private final ScheduledExecutorService executor =
      Executors.newScheduledThreadPool(3, Thread.ofVirtual().name("varve-cluster-check").factory());

  private volatile boolean isDuplicate;
  private volatile boolean isRemoved;

  /** Used by one task. */
  private long checksAsRemoved;

  /** Whether this process began without a cluster, and is no member yet. Used by one task. */
  private boolean isJoining;

  MembershipAndClockCheck(
      ClusterSettings settings,
      LocalRaftServer node,
      PeerRegistry peers,
      PeerClient peerClient,
      StoreClock clock) {
    this.settings = settings;
    this.node = node;
    this.peers = peers;
    this.peerClient = peerClient;
    this.isJoining = node.division() == null;
    this.clocks =
        new ClockSkewCheck(
            settings.nodeId(), clock, other -> peerClient.handshake(other).aheadMs());
    var _ = executor.scheduleWithFixedDelay(this::check, 0, INTERVAL_MS, TimeUnit.MILLISECONDS);
    var _ =
        executor.scheduleWithFixedDelay(
            this::checkForDuplicate, 0, DUPLICATE_INTERVAL_MS, TimeUnit.MILLISECONDS);
    var _ =
        executor.scheduleWithFixedDelay(
            this::compareClocksBeforeJoining,
            DUPLICATE_INTERVAL_MS,
            DUPLICATE_INTERVAL_MS,
            TimeUnit.MILLISECONDS);
  }

  /** Whether another process runs as this node, and the other nodes reach that process. */
  boolean isDuplicate() {
    return isDuplicate;
  }

  /**
   * Whether the clock differs from the clocks of most other nodes, so that this node must not
   * decide what expires.
   */
  boolean isClockSkewed() {
    return clocks.isSkewed();
  }

  /** Compares the clocks now, before the first commit of a term. May wait for other nodes. */
  boolean mayLead() {
    List<Member> members = node.members().stream().map(node::locate).toList();
    return clocks.mayLead(members, aheadMs(peers.handshakes()));
  }

  private static List<Long> aheadMs(List<Handshake> handshakes) {
    return handshakes.stream().map(Handshake::aheadMs).toList();
  }

  boolean isRemoved() {
    return isRemoved;
  }

  private void check() {
    List<Handshake> handshakes = peers.handshakes();
    long removedFor = handshakes.stream().filter(node::isRemovedFor).count();
    int most = node.members().size() / 2;
    clocks.update(node.members().size(), aheadMs(handshakes));
    isJoining = isJoining && !node.isMember();
    pauseOrResumeElections(handshakes);
    checksAsRemoved = !isJoining && removedFor > 0 && removedFor >= most ? checksAsRemoved + 1 : 0;
    boolean wasRemoved = isRemoved;
    isRemoved = checksAsRemoved >= CHECKS_UNTIL_REMOVED;
    if (isRemoved && !wasRemoved) {
      log.warn(
          "Node {} is no longer a member of its cluster, and gets no more writes. Stop it, or add"
              + " it again with POST /v1/admin/cluster/members or in the members file",
          settings.nodeId());
    }
  }

  /**
   * Pauses elections while this node is removed from the cluster, because Ratis shuts down a
   * non-member that starts an election. That shutdown would also hit a former member while it is
   * being added again, so its copy of the store would never arrive.
   */
  private void pauseOrResumeElections(List<Handshake> handshakes) {
    // A node that has just been added may become the leader while its handshakes are still older.
    RaftServer.Division division = node.division();
    boolean isFollowing =
        node.isMember() && division != null && division.getInfo().getLeaderId() != null;
    if (!isJoining && !isFollowing && node.isRemovedForLeader(handshakes)) {
      node.pauseElections();
    } else if (!handshakes.isEmpty()) {
      node.resumeElections();
    }
  }

  private void checkForDuplicate() {
    isDuplicate = isDuplicate || isIdTaken(peerClient, settings, node.handshake().process());
  }

  /**
   * Compares the clocks before this node joins. Otherwise a node without peers could be refused
   * because of a system clock that has been corrected since.
   */
  private void compareClocksBeforeJoining() {
    if (node.members().isEmpty()) {
      var _ = clocks.mayLead(settings.listed(), List.of());
    }
  }

  /**
   * Whether a process other than {@code own} responds as this node, at the address of this node.
   */
  static boolean isIdTaken(PeerClient peerClient, ClusterSettings settings, String own) {
    try {
      Handshake there = peerClient.handshake(settings.self());
      return there.clusterName().equals(settings.clusterName())
          && there.nodeId().equals(settings.nodeId())
          && !there.process().equals(own);
    } catch (IOException e) {
      log.debug("Cannot reach this node at its own address", e);
      return false;
    }
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}
