package io.varve.cluster;

import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.ClusterStatus.MemberStatus;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.peer.PeerCall;
import io.varve.cluster.peer.PeerRegistry;
import io.varve.cluster.raft.LocalRaftServer;
import io.varve.model.StoreErrors;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.protocol.RaftPeerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the successor of this node as the leader, and transfers leadership to it. Thread-safe.
 */
final class LeaderTransfer {
  private static final Logger log = LoggerFactory.getLogger(LeaderTransfer.class);

  /**
   * The maximum number of entries that the next leader may lack. The number is limited because
   * writes wait until the new leader has these entries.
   */
  private static final long MAX_MISSING_ENTRIES = 1_000;

  private final ClusterSettings settings;
  private final LocalRaftServer node;
  private final PeerRegistry peers;
  private final ClusterMonitor clusterMonitor;
  private final AtomicBoolean isSteppingDown = new AtomicBoolean();

  LeaderTransfer(
      ClusterSettings settings,
      LocalRaftServer node,
      PeerRegistry peers,
      ClusterMonitor clusterMonitor) {
    this.settings = settings;
    this.node = node;
    this.peers = peers;
    this.clusterMonitor = clusterMonitor;
  }

  /** Transfers leadership to a node that can lead at once, or leaves the choice to an election. */
  void toAny() {
    successor().ifPresentOrElse(node::transferLeadership, () -> node.transferLeadership(null));
  }

  /** Whether another node can lead at once. */
  boolean hasSuccessor() {
    return successor().isPresent();
  }

  private Optional<String> successor() {
    return clusterMonitor.status().members().stream()
        .filter(each -> canLead(each) && !isFarBehind(each))
        .map(each -> each.member().id())
        .filter(id -> !peers.isStopping(id))
        .max(Comparator.comparingLong(this::matchIndex));
  }

  private long matchIndex(String id) {
    return node.matchIndexes().entrySet().stream()
        .filter(each -> Member.idOf(each.getKey()).equals(id))
        .mapToLong(Map.Entry::getValue)
        .max()
        .orElse(Long.MAX_VALUE); // this node, or it no longer leads
  }

  /**
   * Transfers leadership to the node {@code id}. Throws {@code NOT_FOUND}, and {@code
   * STORE_UNAVAILABLE} if that node cannot lead at the moment.
   */
  void to(String id) {
    MemberStatus next = status(id).orElseThrow(ClusterBootstrap::noSuchMember);
    if (isFarBehind(next)) {
      throw StoreErrors.unavailable(
          ("Node %s is %s Raft entries behind the leader; the limit for a transfer is %s. Try again"
                  + " when it has caught up.")
              .formatted(id, next.missingEntries(), MAX_MISSING_ENTRIES));
    }
    if (isOutOfService(next)) {
      throw StoreErrors.unavailable(
          "Node " + id + " is " + next.state() + ". Try again when it is a follower.");
    }
    node.transferLeadership(id);
  }

  /**
   * Ends the leadership of a stalled leader, and returns at once. A normal transfer would wait
   * until the successor has the entries that are stuck on this node. Instead, this method tells the
   * follower with the longest log to start an election, before this node can win an election with
   * its longer log. Does nothing if the other nodes could not elect a leader without this node.
   */
  void stepDown() {
    long term = node.term();
    Optional<RaftPeerId> successor = candidate();
    if (successor.isPresent() && isSteppingDown.compareAndSet(false, true)) {
      Thread.ofVirtual().name("varve-step-down").start(() -> stepDown(term, successor.get()));
    }
  }

  /** Ends the term of this leader, which may win the next election. Returns at once. */
  void stepDownWithoutSuccessor() {
    Thread.ofVirtual()
        .name("varve-step-down")
        .start(
            () -> {
              try {
                node.transferLeadership(null);
              } catch (RuntimeException e) {
                log.debug("This node has stepped down already", e);
              }
            });
  }

  /** Whether the other nodes could elect a leader without this node. */
  boolean canStepDown() {
    return candidate().isPresent();
  }

  private Optional<RaftPeerId> candidate() {
    long others = clusterMonitor.status().members().stream().filter(this::isResponsive).count() - 1;
    if (others <= node.members().size() / 2) {
      return Optional.empty();
    }
    return node.matchIndexes().entrySet().stream()
        .filter(each -> status(Member.idOf(each.getKey())).filter(this::canLead).isPresent())
        .max(Comparator.comparingLong(Map.Entry::getValue))
        .map(Map.Entry::getKey);
  }

  private void stepDown(long term, RaftPeerId successor) {
    try {
      var _ =
          peers.call(successor, PeerCall.CAMPAIGN, term).exceptionally(_ -> PeerCall.NONE).join();
      if (node.term() == term) {
        node.transferLeadership(null); // its heartbeats would keep the others from voting
      }
    } catch (RuntimeException e) {
      log.debug("This node has stepped down already, or does so later", e);
    } finally {
      isSteppingDown.set(false);
    }
  }

  /**
   * Whether most of the members other than {@code id} respond to this leader, counting the leader
   * itself.
   */
  boolean hasResponsiveMajorityWithout(String id) {
    List<MemberStatus> rest =
        clusterMonitor.status().members().stream()
            .filter(each -> !each.member().id().equals(id))
            .toList();
    return rest.stream().filter(this::isResponsive).count() > rest.size() / 2;
  }

  private Optional<MemberStatus> status(String id) {
    return clusterMonitor.status().members().stream()
        .filter(each -> each.member().id().equals(id))
        .findFirst();
  }

  private boolean isResponsive(MemberStatus member) {
    Long silentMs = member.silentMs();
    return silentMs == null // as it is for this node
        || silentMs < settings.electionTimeout().toMillis();
  }

  private boolean canLead(MemberStatus other) {
    return other.silentMs() != null
        && isResponsive(other)
        && !isOutOfService(other)
        && other.state() != MemberState.LAGGING
        && other.state() != MemberState.DISK_FULL;
  }

  private static boolean isOutOfService(MemberStatus member) {
    MemberState state = member.state();
    return state != null && state.isOutOfService();
  }

  private static boolean isFarBehind(MemberStatus member) {
    Long missing = member.missingEntries();
    return missing != null && missing > MAX_MISSING_ENTRIES;
  }
}
