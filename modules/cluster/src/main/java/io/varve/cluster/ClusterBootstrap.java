package io.varve.cluster;

import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.Member;
import io.varve.cluster.peer.Handshake;
import io.varve.cluster.peer.PeerClient;
import io.varve.cluster.raft.DurableFiles;
import io.varve.cluster.raft.LocalRaftServer;
import io.varve.cluster.replica.ReplicatedStore;
import io.varve.model.ErrorCode;
import io.varve.model.StoreErrors;
import io.varve.model.StoreException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Bootstraps a cluster, and adds and removes its members. */
final class ClusterBootstrap {
  /*
   * The first of the members in the settings bootstraps the cluster, alone and with the store that
   * it has, and then adds the others, one after the other. Each gets a snapshot of the store first.
   * So the store of a cluster has one origin, and a store that has run alone becomes a cluster in
   * the same way.
   *
   * Until all are members, the first member has priority in elections. That priority is in the Raft
   * configuration, so it tells every node, also after a restart, that the cluster still forms. No
   * store leads meanwhile, so nothing is written that the loss of one node could destroy. Any node
   * that Raft elects continues the bootstrap, and ends it by resetting the priority.
   *
   * A member that has lost its disk looks like a node that was never a member. If such a node could
   * vote, the cluster might lose acknowledged writes. A node without a cluster therefore bootstraps
   * a cluster only if all other nodes respond that they have no cluster either. A node never makes
   * itself a member, but waits until the leader adds it.
   *
   * Ratis takes the whole list of members with each change. So changes are made under the lock of
   * this object: otherwise one change could undo another change.
   */
  private static final Logger log = LoggerFactory.getLogger(ClusterBootstrap.class);

  /**
   * The file that marks the local store as the origin of the cluster, until the cluster has formed.
   */
  private static final String FORMING_FILE = "FORMING";

  /** The file that stores {@link #inCluster}. */
  private static final String AWAITED_FILE = "AWAITED";

  /**
   * The longest pause between attempts. A node that has waited for a long time contacts the other
   * nodes less often, because each attempt opens a new connection.
   */
  private static final long MAX_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

  private static final Duration VOTER_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration VOTER_POLL_INTERVAL = Duration.ofMillis(10);

  private final ClusterSettings settings;
  private final LocalRaftServer node;
  private final PeerClient peerClient;
  private final ReplicatedStore store;
  private final Path formingFile;
  private final long createdNanos = System.nanoTime();
  private long nextAttemptNanos = createdNanos;
  private volatile String lastLogged = "";

  /** The nodes that had a cluster when they last responded, even if they are no longer listed. */
  private final SequencedSet<String> inCluster;

  ClusterBootstrap(
      ClusterSettings settings,
      LocalRaftServer node,
      PeerClient peerClient,
      ReplicatedStore store) {
    this.settings = settings;
    this.node = node;
    this.peerClient = peerClient;
    this.store = store;
    this.inCluster = new LinkedHashSet<>(awaitedNodes(settings.directory()));
    this.formingFile = settings.directory().resolve(FORMING_FILE);
  }

  /**
   * Whether this node has bootstrapped the cluster, and has not yet seen the cluster complete its
   * formation.
   */
  static boolean isUnfinished(ClusterSettings settings) {
    return Files.exists(settings.directory().resolve(FORMING_FILE));
  }

  /** Returns the nodes whose cluster the empty node in {@code directory} has waited to join. */
  static List<String> awaitedNodes(Path directory) {
    Path file = directory.resolve(AWAITED_FILE);
    try {
      return Files.exists(file) ? Files.readAllLines(file) : List.of();
    } catch (IOException e) {
      throw StoreErrors.io("read " + AWAITED_FILE, String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Records on disk that other nodes have a cluster. An empty node must never replace that cluster
   * with an empty store, even if the other nodes are removed from its list and the node is
   * restarted. A node that has its own store may continue with that store.
   */
  private void rememberCluster() {
    if (store.position().hasStandaloneData()) {
      inCluster.retainAll(otherNodes().stream().map(Member::id).toList());
    } else if (!awaitedNodes(settings.directory()).equals(List.copyOf(inCluster))) {
      byte[] lines = String.join("\n", inCluster).getBytes(StandardCharsets.UTF_8);
      DurableFiles.write(settings.directory().resolve(AWAITED_FILE), lines);
    }
  }

  /** Takes the next step of a node that has no members yet. */
  void join() {
    if (node.division() == null) {
      if (System.nanoTime() - nextAttemptNanos >= 0) {
        tryBootstrap();
        long now = System.nanoTime();
        nextAttemptNanos = now + Math.min((now - createdNanos) / 10, MAX_PAUSE_NANOS);
      }
    } else if (isFirstEntryLost()) {
      node.removeRaftGroup(); // and bootstrap it again
    }
  }

  /**
   * Bootstraps the cluster if this node is the first member, and all other nodes respond and are
   * compatible.
   */
  private void tryBootstrap() {
    boolean isFirst = settings.listed().getFirst().id().equals(settings.nodeId());
    // All are contacted in any case: they learn the address of this node from that.
    List<String> obstacles =
        otherNodes().stream()
            .map(other -> obstacle(other, isFirst))
            .filter(Objects::nonNull)
            .toList();
    if (node.division() != null) {
      return; // a leader has started to add this node meanwhile
    }
    rememberCluster();
    if (!obstacles.isEmpty()) {
      logOnce(
          "Node "
              + settings.nodeId()
              + " is waiting to join or bootstrap a cluster. "
              + obstacles.getFirst());
    } else if (!isFirst) {
      logOnce(
          "Node %s is not a member of a cluster yet, and waits until the leader adds it"
              .formatted(settings.nodeId()));
    } else if (!inCluster.isEmpty()) {
      logOnce(
          ("Node %s does not bootstrap a cluster, because node %s already belongs to one. If this"
               + " node has lost its disk, the leader must add it again. If this node has the right"
               + " store, empty the data directories of the other nodes")
              .formatted(settings.nodeId(), inCluster.getFirst()));
    } else {
      bootstrap();
    }
  }

  private @Nullable String obstacle(Member other, boolean isFirst) {
    try {
      Handshake handshake = peerClient.handshake(other);
      String incompatibility = handshake.incompatibility(other, node.handshake());
      if (handshake.isInCluster()) {
        inCluster.add(other.id());
      } else if (incompatibility == null) {
        inCluster.remove(other.id());
      }
      return incompatibility;
    } catch (IOException e) {
      log.debug("Cannot reach node {}", other.describe(), e);
      return isFirst
          ? ("Cannot reach node %s (%s), and bootstrapping needs all members. Start that node, or"
                  + " check its address; retrying")
              .formatted(other.describe(), e.getMessage())
          : null;
    }
  }

  private void bootstrap() {
    DurableFiles.write(formingFile, new byte[0]);
    store.position().resetForBootstrap();
    node.bootstrap();
    log.info("Node {} has bootstrapped the cluster {}", settings.nodeId(), settings.clusterName());
  }

  /**
   * Whether the cluster was bootstrapped on this node but its first entry, which makes this node a
   * member, did not reach the disk. Such a cluster has no members, and can never commit anything.
   */
  private boolean isFirstEntryLost() {
    return Files.exists(formingFile) && node.hasEmptyConfiguration();
  }

  private List<Member> otherNodes() {
    return settings.listed().stream().filter(each -> !each.id().equals(settings.nodeId())).toList();
  }

  private void logOnce(String state) {
    if (!state.equals(lastLogged)) {
      log.info("{}", state);
      lastLogged = state;
    }
  }

  /**
   * Returns why this node has no members yet, as a sentence without a final period; empty before
   * the first attempt.
   */
  String joinObstacle() {
    return lastLogged;
  }

  /** Returns the listed nodes that are not members yet. Thread-safe. */
  List<Member> missing() {
    List<String> here = memberIds();
    return otherNodes().stream().filter(other -> !here.contains(other.id())).toList();
  }

  private List<String> memberIds() {
    return node.members().stream().map(peer -> Member.idOf(peer.getId())).toList();
  }

  /**
   * Adds the next listed node to a cluster that is forming, or completes the formation if no node
   * is missing. Raft must have elected this node.
   */
  synchronized void continueBootstrap() {
    RaftServer.Division division = node.division();
    if (division == null || !division.getRaftConf().getPreviousPeers().isEmpty()) {
      return; // Ratis still completes an earlier change
    }
    List<Member> missing = missing();
    if (missing.isEmpty()) {
      // The first node, which has the priority, has always been a member, and may be down.
      node.members().stream().filter(each -> each.getPriority() == 0).forEach(this::awaitVoter);
      node.resetPriorities();
      log.info("The bootstrap of the cluster is complete; its members are {}", memberIds());
    } else {
      add(missing.getFirst());
    }
  }

  /** Deletes {@link #FORMING_FILE} once the cluster has formed, whichever node has completed it. */
  void forgetBootstrap() {
    if (!Files.exists(formingFile)) {
      return;
    }
    // From now on the store is known to be that of a cluster.
    var _ = store.position().flushAndPersist();
    DurableFiles.delete(formingFile);
  }

  /**
   * Adds a node as a member once the node has a copy of the store. This node must be the leader. If
   * an existing member is waiting to join again, it has lost its disk. Such a member is removed
   * first, because it must not vote before it again has the entries that it had acknowledged.
   * Thread-safe.
   */
  synchronized void add(Member member) {
    Handshake handshake;
    try {
      handshake = peerClient.handshake(member);
    } catch (IOException e) {
      throw cannotJoin(
          member,
          "cannot reach node %s (%s). Start it, or check its address"
              .formatted(member.describe(), e.getMessage()));
    }
    String incompatibility = handshake.incompatibility(member, node.handshake());
    if (incompatibility != null) {
      throw cannotJoin(member, incompatibility);
    }
    handshake.requireReads(store.sessions().store().formatVersion());
    List<RaftPeer> members = new ArrayList<>(node.members());
    RaftPeer joining = member.joiningWith(handshake.httpPort()).toPeer(handshake.incarnation());
    if (!joining.getId().equals(node.id()) && node.addresses().update(joining)) {
      throw cannotJoin(
          member,
          "it has a new address, for which the leader restarts its Raft server. Try again in a few"
              + " seconds");
    }
    if (members.stream().anyMatch(peer -> isSame(peer, joining))) {
      awaitVoter(joining);
      return; // a repeated request; taking it out first might leave too few nodes
    }
    if (members.removeIf(peer -> Member.idOf(peer.getId()).equals(member.id()))) {
      node.setMembers(members);
    }
    try {
      peerClient.prepareToJoin(member);
    } catch (IOException e) {
      throw cannotJoin(member, String.valueOf(e.getMessage()));
    }
    var _ = store.position().flushAndPersist();
    members.add(joining);
    node.setMembers(members);
    awaitVoter(joining);
    log.info("Added node {} to the cluster", member.describe());
  }

  /**
   * Waits until a new member knows the current members. The other members can commit the addition
   * without the new member, which refuses to vote until it has received that entry.
   */
  private void awaitVoter(RaftPeer member) {
    long startNanos = System.nanoTime();
    while (!node.knowsMembers(member.getId())) {
      if (System.nanoTime() - startNanos > VOTER_TIMEOUT.toNanos()
          || Thread.currentThread().isInterrupted()) {
        throw StoreErrors.unavailable(
                ("Node %s was added, but has not confirmed that within %s s, and cannot vote yet."
                        + " Check that it runs and that the leader reaches it.")
                    .formatted(Member.of(member).describe(), VOTER_TIMEOUT.toSeconds()))
            .withUnknownOutcome();
      }
      LockSupport.parkNanos(VOTER_POLL_INTERVAL.toNanos());
    }
  }

  /** Removes a member; this node must lead. Throws {@code NOT_FOUND}. Thread-safe. */
  synchronized void remove(String id) {
    List<RaftPeer> rest = new ArrayList<>(node.members());
    if (!rest.removeIf(peer -> Member.idOf(peer.getId()).equals(id))) {
      throw noSuchMember();
    }
    node.setMembers(rest);
    log.info("Removed node {} from the cluster", id);
  }

  static StoreException noSuchMember() {
    return StoreErrors.of(
        ErrorCode.NOT_FOUND,
        "The cluster has no member with this id. GET /v1/cluster lists the members.");
  }

  private static boolean isSame(RaftPeer one, RaftPeer other) {
    return one.getId().equals(other.getId()) && Member.of(one).equals(Member.of(other));
  }

  private static StoreException cannotJoin(Member member, String why) {
    return StoreErrors.unavailable(
        "Node " + member.id() + " cannot join: " + (why.endsWith(".") ? why : why + "."));
  }
}
