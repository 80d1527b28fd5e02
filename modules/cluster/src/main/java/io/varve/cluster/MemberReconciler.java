package io.varve.cluster;

import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.DesiredMembersFile;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.MemberLifecycle;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.model.ShutdownPhase;
import io.varve.cluster.model.ThrottledWarning;
import io.varve.cluster.peer.Handshake;
import io.varve.cluster.peer.PeerConnection;
import io.varve.cluster.peer.PeerRegistry;
import io.varve.cluster.raft.LocalRaftServer;
import io.varve.model.StoreErrors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the members of the cluster to the members in the {@link DesiredMembersFile}, one at a
 * time, while this node leads.
 *
 * <p>The nodes see a new list at different times, and a list may be a mistake. The list alone
 * therefore changes nothing: a listed node is added only if it responds, and an unlisted node is
 * removed only if it is stopping or gone.
 */
final class MemberReconciler implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(MemberReconciler.class);

  private static final long PERIOD_MS = 500;

  /**
   * How long the cluster must be without a leader before that counts as a problem. This time is
   * longer than an election takes.
   */
  private static final Duration LEADERLESS_TIME = Duration.ofSeconds(10);

  private final ClusterSettings settings;
  private final MemberLifecycle lifecycle;
  private final ClusterNode self;
  private final LocalRaftServer node;
  private final PeerRegistry peers;
  private final ClusterBootstrap bootstrap;
  private final ThrottledWarning warning = new ThrottledWarning(log);

  /**
   * A dedicated thread, because adding a member waits until the member has its copy of the store.
   */
  private final ScheduledExecutorService executor =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("varve-cluster-reconciler").daemon().factory());

  MemberReconciler(
      ClusterSettings settings,
      ClusterNode self,
      LocalRaftServer node,
      PeerRegistry peers,
      ClusterBootstrap bootstrap,
      MemberLifecycle lifecycle) {
    this.lifecycle = lifecycle;
    this.settings = settings;
    this.self = self;
    this.node = node;
    this.peers = peers;
    this.bootstrap = bootstrap;
  }

  /** Starts the reconciliation. Does nothing if the settings name no members file. */
  void start() {
    DesiredMembersFile file = settings.membersFile();
    if (file != null) {
      var _ = executor.scheduleWithFixedDelay(() -> run(file), 0, PERIOD_MS, TimeUnit.MILLISECONDS);
    }
  }

  private void run(DesiredMembersFile file) {
    file.reload();
    List<String> failures = new ArrayList<>();
    List<Member> listed = file.members();
    // A leader that stops hands over first: it must not count itself among those that stay.
    if (self.isLeader()
        && lifecycle.shutdownPhase() == ShutdownPhase.RUNNING
        && !ClusterBootstrap.isUnfinished(settings)) {
      attempt(() -> removeUnlisted(listed), failures);
      // A node that cannot join must not keep the others out.
      listed.forEach(member -> attempt(() -> addIfMissing(member), failures));
    } else if (lifecycle.hasBeen(MemberState.CANDIDATE, LEADERLESS_TIME)) {
      attempt(() -> requireNoneLeaving(listed), failures);
    }
    if (failures.isEmpty()) {
      warning.clear();
    } else {
      warning.log(
          "Cannot change the members of the cluster to those of the members file yet; retrying. "
              + String.join(" ", failures));
    }
  }

  private static void attempt(Runnable change, List<String> failures) {
    try {
      change.run();
    } catch (RuntimeException e) {
      failures.add(String.valueOf(e.getMessage()));
    }
  }

  /** The members that are not listed, and that are stopping or gone. */
  private List<RaftPeer> leaving(List<Member> listed) {
    return node.members().stream()
        .filter(member -> !stays(member) && !isListed(member, listed))
        .toList();
  }

  private static boolean isListed(RaftPeer member, List<Member> listed) {
    return listed.stream().anyMatch(each -> each.id().equals(Member.idOf(member.getId())));
  }

  private boolean stays(RaftPeer member) {
    PeerConnection peer = peers.get(member.getId());
    return peer == null || (peer.isReachable() && !peer.isStopping());
  }

  private boolean isGone(RaftPeer member) {
    PeerConnection peer = peers.get(member.getId());
    return peer != null && !peer.isReachable();
  }

  /** Whether the member delays its stop, because the cluster has no majority without it. */
  private boolean isWaiting(RaftPeer member) {
    PeerConnection peer = peers.get(member.getId());
    Handshake handshake = peer == null ? null : peer.handshake();
    return handshake != null && handshake.shutdownPhase() == ShutdownPhase.WAITING;
  }

  private void removeUnlisted(List<Member> listed) {
    leaving(listed).stream()
        .filter(member -> hasMajorityWithout(member, listed))
        .findFirst()
        .ifPresent(member -> bootstrap.remove(Member.idOf(member.getId())));
  }

  /**
   * Whether the other members keep a majority when {@code removed} is removed. Waiting and unlisted
   * members count only if {@code removed} is gone. As long as {@code removed} runs, such a member
   * may rely on it, and stop at any moment.
   */
  private boolean hasMajorityWithout(RaftPeer removed, List<Member> listed) {
    Predicate<RaftPeer> counts =
        isGone(removed)
            ? member -> stays(member) || isWaiting(member)
            : member -> stays(member) && isListed(member, listed);
    List<RaftPeer> others = node.members().stream().filter(each -> !each.equals(removed)).toList();
    return others.stream().filter(counts).count() > others.size() / 2;
  }

  private void requireNoneLeaving(List<Member> listed) {
    List<String> leaving = leaving(listed).stream().map(RaftPeer::getId).map(Member::idOf).toList();
    if (!leaving.isEmpty()) {
      throw StoreErrors.unavailable(
          ("The nodes %s stopped before they were removed, and the cluster has no leader."
                  + " List these nodes again, and start them with their data.")
              .formatted(leaving));
    }
  }

  private void addIfMissing(Member listed) {
    boolean isMember =
        listed.id().equals(settings.nodeId())
            || node.members().stream().anyMatch(member -> isSameNode(member, listed));
    if (!isMember) {
      self.add(listed);
    }
  }

  /**
   * Whether a listed node is the same node as the member with its id. Returns false if the node
   * responds with another disk, or if the member is gone and the node is listed at another address.
   */
  private boolean isSameNode(RaftPeer member, Member listed) {
    if (!Member.idOf(member.getId()).equals(listed.id())) {
      return false;
    }
    PeerConnection peer = peers.get(member.getId());
    if (peer == null) {
      return true;
    }
    Handshake handshake = peer.handshake();
    return handshake == null
        ? peer.isReachable() || peer.member().address().equals(listed.address())
        : handshake.peerId().equals(member.getId());
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}
