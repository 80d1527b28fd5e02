package io.varve.cluster.status;

import io.varve.cluster.control.NodeStatus;
import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.ClusterStatus;
import io.varve.cluster.model.ClusterStatus.MemberStatus;
import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.peer.PeerConnection;
import io.varve.cluster.peer.PeerRegistry;
import io.varve.cluster.raft.LocalRaftServer;
import io.varve.cluster.replica.ReplicatedStore;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** Tracks the state of the cluster, as far as this node can tell. Thread-safe. */
public final class ClusterMonitor {
  private static final long NANOS_PER_MS = 1_000_000;

  private final ClusterSettings settings;
  private final LocalRaftServer node;
  private final PeerRegistry peers;
  private final ReplicatedStore store;
  private final Supplier<NodeStatus> controller;

  /** The age that is assumed for the local state at startup, when the real age is unknown. */
  private static final long LONG_AGO_NANOS = Duration.ofDays(1).toNanos();

  /**
   * The commit index of the cluster at a moment.
   *
   * @param index the last committed entry
   * @param nanos the moment, by {@link System#nanoTime}
   */
  private record CommitPoint(long index, long nanos) {}

  /** The newest state that this node has, and its age. */
  private volatile CommitPoint reached = new CommitPoint(-1, System.nanoTime() - LONG_AGO_NANOS);

  /** The state that this node must reach next. Used by one thread. */
  private CommitPoint next = reached;

  /** The members of the last configuration that was seen committed; null if none was. */
  private volatile @Nullable Collection<RaftPeer> committedMembers;

  /** The port on which the web server listens; 0 until it has started. */
  private volatile int boundHttpPort;

  public ClusterMonitor(
      ClusterSettings settings,
      LocalRaftServer node,
      PeerRegistry peers,
      ReplicatedStore store,
      Supplier<NodeStatus> controller) {
    this.settings = settings;
    this.node = node;
    this.peers = peers;
    this.store = store;
    this.controller = controller;
  }

  /** Updates the state of the cluster. Must be called several times a second, by one thread. */
  public void update() {
    RaftServer.Division division = node.division();
    if (division == null
        || division.getInfo().getCurrentRole() == null // while it starts
        || division.getInfo().getLeaderId() == null) {
      return;
    }
    RaftConfiguration members = division.getRaftConf();
    if (members.getPreviousPeers().isEmpty()
        && members.getLogEntryIndex() <= division.getRaftLog().getLastCommittedIndex()) {
      committedMembers = members.getCurrentPeers();
    }
    if (!knowsCommitIndex(division)) {
      return; // a restarted node would look current before it has repeated its log
    }
    CommitPoint now = leaderCommit(division);
    long applied = store.position().applied().entry().getIndex();
    if (applied >= now.index) {
      reached = now;
      next = now;
    } else if (applied >= next.index) {
      reached = next; // under load there is always more on the way
      next = now;
    }
  }

  /**
   * Whether the leader has reported a commit index. A request that does not match the log reports
   * none.
   */
  private static boolean knowsCommitIndex(RaftServer.Division division) {
    RaftPeerId leader = division.getInfo().getLeaderId();
    return division.getCommitInfos().stream()
        .anyMatch(each -> RaftPeerId.valueOf(each.getServer().getId()).equals(leader));
  }

  /**
   * Returns the last commit index that the leader has reported. The local log cannot provide this
   * index, because it does not know of entries that it failed to append.
   */
  private CommitPoint leaderCommit(RaftServer.Division division) {
    long index =
        division.getCommitInfos().stream()
            .mapToLong(CommitInfoProto::getCommitIndex)
            .max()
            .orElse(0);
    long silentMs =
        silentMsById(division.getInfo().getRoleInfoProto()).values().stream()
            .mapToLong(Long::longValue)
            .max()
            .orElse(0);
    return new CommitPoint(
        index, System.nanoTime() - (store.isLeading() ? 0 : silentMs * NANOS_PER_MS));
  }

  /**
   * Returns how long each node in contact with this node has been silent, in milliseconds, by id.
   */
  private static Map<String, Long> silentMsById(RoleInfoProto role) {
    Map<String, Long> silentMs = new HashMap<>();
    for (ServerRpcProto follower : role.getLeaderInfo().getFollowerInfoList()) {
      silentMs.put(idOf(follower.getId()), follower.getLastRpcElapsedTimeMs());
    }
    if (role.hasFollowerInfo()) {
      ServerRpcProto leader = role.getFollowerInfo().getLeaderInfo();
      silentMs.put(idOf(leader.getId()), leader.getLastRpcElapsedTimeMs());
    }
    return silentMs;
  }

  /** Whether this node does not yet know that its cluster has formed. */
  private boolean isForming() {
    return !controller.get().isFormed();
  }

  /**
   * Returns the members to show. While a cluster is forming, a member is shown only once its
   * addition is committed. Until then, the cluster would not survive the loss of a node, although
   * it would list three members.
   */
  private Collection<RaftPeer> shownMembers() {
    Collection<RaftPeer> committed = committedMembers;
    return committed != null && isForming() ? committed : node.members();
  }

  public void setBoundHttpPort(int port) {
    boundHttpPort = port;
  }

  /** The HTTP port that this node reports to the other nodes; 0 if it is not known yet. */
  public int httpPort() {
    Member self = settings.self();
    return self.isHttpStated() || boundHttpPort == 0 ? self.httpPort() : boundHttpPort;
  }

  /**
   * Returns a member with the HTTP port that it reports, unless an operator has specified its HTTP
   * address.
   */
  private Member memberOf(RaftPeer peer) {
    PeerConnection other = peers.get(peer.getId());
    int reported = isSelf(peer.getId()) ? httpPort() : other == null ? 0 : other.httpPort();
    return node.locate(peer).reporting(reported, settings.listed());
  }

  /**
   * The node that accepts writes, or null if no such node is known. A cluster that is still forming
   * has no such node.
   */
  public @Nullable Member leader() {
    RaftServer.Division division = node.division();
    RaftPeerId id = division == null ? null : division.getInfo().getLeaderId();
    if (division == null || id == null || (isSelf(id) && !store.isLeading()) || isForming()) {
      return null;
    }
    RaftPeer leader = division.getRaftConf().getPeer(id);
    return leader == null ? null : memberOf(leader);
  }

  private static String idOf(RaftPeerProto peer) {
    return Member.idOf(peer.getId().toStringUtf8());
  }

  private boolean isSelf(RaftPeerId id) {
    return Member.idOf(id).equals(settings.nodeId());
  }

  /** How far the local state may be behind the leader, in milliseconds. */
  private long lagMs() {
    return store.isLeading() ? 0 : (System.nanoTime() - reached.nanos) / NANOS_PER_MS;
  }

  /** Whether this node is further behind than the settings allow. */
  public boolean isLagging() {
    return lagMs() > settings.maxLag().toMillis();
  }

  /** Whether this node is no more than a second behind the last heartbeat that was due. */
  public boolean isCaughtUp() {
    return lagMs() <= settings.electionTimeout().plusSeconds(1).toMillis();
  }

  /** The oldest revision that a follower in service reads, or may start to read. */
  public long oldestReadOfFollowers() {
    return peers.handshakes().stream()
        .filter(handshake -> handshake.state() == MemberState.FOLLOWER)
        .mapToLong(Handshake::oldestRead)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  public ClusterStatus status() {
    Member leader = leader();
    RaftServer.Division division = node.division();
    return new ClusterStatus(
        settings.clusterName(),
        settings.nodeId(),
        controller.get().state(),
        division == null ? 0 : division.getInfo().getCurrentTerm(),
        leader == null ? null : leader.id(),
        lagMs(),
        division == null || division.getInfo().getCurrentRole() == null
            ? List.of()
            : members(division));
  }

  private List<MemberStatus> members(RaftServer.Division division) {
    Map<String, Long> silentMs = silentMsById(division.getInfo().getRoleInfoProto());
    Map<String, Long> commitIndexes = new HashMap<>();
    if (store.isLeading()) {
      for (CommitInfoProto each : division.getCommitInfos()) {
        commitIndexes.put(idOf(each.getServer()), each.getCommitIndex());
      }
    }
    long committed = division.getRaftLog().getLastCommittedIndex();
    return shownMembers().stream()
        .map(
            peer -> {
              Member member = memberOf(peer);
              Long index = commitIndexes.get(member.id());
              Long missing = index == null ? null : Math.max(0, committed - index);
              PeerConnection other = peers.get(peer.getId());
              return new MemberStatus(
                  member,
                  missing,
                  silentMs.get(member.id()),
                  isSelf(peer.getId()) ? controller.get().state() : stateOf(other),
                  other == null || other.isReachable());
            })
        .toList();
  }

  private static @Nullable MemberState stateOf(@Nullable PeerConnection other) {
    Handshake handshake = other == null ? null : other.handshake();
    return handshake == null ? null : handshake.state();
  }
}
