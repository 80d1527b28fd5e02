package io.varve.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.varve.checkpoint.CheckpointEngine;
import io.varve.checkpoint.CheckpointReader;
import io.varve.clock.StoreClock;
import io.varve.cluster.consistency.ConsistencyRpc;
import io.varve.cluster.consistency.DigestComparison;
import io.varve.cluster.consistency.DivergenceCheck;
import io.varve.cluster.consistency.ReadBarrier;
import io.varve.cluster.consistency.RepairTransfer;
import io.varve.cluster.consistency.StoreComparer;
import io.varve.cluster.control.ControlSettings;
import io.varve.cluster.control.Event;
import io.varve.cluster.control.NodeStatus;
import io.varve.cluster.migration.FormatGate;
import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.ClusterStatus;
import io.varve.cluster.model.HttpAddress;
import io.varve.cluster.model.HttpProbe;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.model.NodeProfile;
import io.varve.cluster.peer.ForwardedCall;
import io.varve.cluster.peer.ForwardingService;
import io.varve.cluster.peer.PeerClient;
import io.varve.cluster.peer.PeerMethod;
import io.varve.cluster.peer.PeerRegistry;
import io.varve.cluster.peer.PeerStream;
import io.varve.cluster.proto.ForwardRequest;
import io.varve.cluster.proto.HandshakeResponse;
import io.varve.cluster.raft.LocalRaftServer;
import io.varve.cluster.raft.RaftFiles;
import io.varve.cluster.read.ReadIndex;
import io.varve.cluster.replica.RaftLogEraser;
import io.varve.cluster.replica.RaftStateMachine;
import io.varve.cluster.replica.ReplicatedStore;
import io.varve.cluster.status.ClusterMonitor;
import io.varve.cluster.status.FailoverCheck;
import io.varve.model.StoreErrors;
import io.varve.store.StoreManager;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node as a member of its cluster, which it joins when it is started. Thread-safe. */
public final class ClusterNode implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ClusterNode.class);

  private final ClusterSettings settings;
  private final ReplicatedStore store;
  private final StoreClock clock;
  private final CheckpointEngine engine;
  private final Supplier<NodeProfile> profile;
  private final ControlLoop loop = new ControlLoop();
  private final ForwardingService forwarding = new ForwardingService();
  private final NodeObserver observer;

  /** Null until this node is started. */
  private volatile @Nullable NodeParts running;

  /**
   * Creates a member that is not started yet. {@code store} is the replication with which the store
   * is opened. {@code isDiskFull} tells whether the store refuses all writes for lack of disk
   * space. {@code profile} is called for each handshake.
   */
  public ClusterNode(
      ClusterSettings settings,
      ReplicatedStore store,
      StoreClock clock,
      CheckpointEngine engine,
      BooleanSupplier isDiskFull,
      Supplier<NodeProfile> profile) {
    this.settings = settings;
    this.store = store;
    this.clock = clock;
    this.engine = engine;
    this.profile = profile;
    this.observer = new NodeObserver(loop, isDiskFull);
  }

  /**
   * Joins the cluster with a store that is open, or bootstraps a new cluster. Called once. Throws
   * {@code STORE_UNAVAILABLE} if another process runs as this node, or if the data on disk does not
   * match the cluster, and {@code STORAGE_IO} if the disk fails.
   */
  public void start(StoreManager sessions) {
    var gate = new FormatGate(() -> sessions.latest().store().formatVersion());
    PeerClient peerClient = new PeerClient(settings, clock, gate::required);
    if (peerClient.isIdTaken("")) {
      throw StoreErrors.unavailable(NodeWorker.duplicateIdMessage(settings));
    }
    store.start(sessions);
    var files = new RaftFiles(settings.directory());
    boolean hasOwnData = store.position().hasStandaloneData();
    observer.setFounder(files.isFounder());
    NodeParts parts = assemble(peerClient, files, gate);
    store.setRetentionCheck(parts.failover()::membersAgreeOnRetention);
    store.setHeapCheck(parts.peers()::smallestHeapBytes);
    store.quarantine().onChange(loop::wake);
    store.divergence().onFound(loop::wake);
    var worker = new NodeWorker(parts, observer, loop::status);
    var control =
        new ControlSettings(
            parts.node().id().toString(),
            settings.electionTimeout().toMillis(),
            settings.membersFile() != null,
            hasOwnData,
            files.awaited());
    loop.start(control, () -> observer.sample(parts), worker);
    running = parts;
    serve(parts, worker);
  }

  private NodeParts assemble(PeerClient peerClient, RaftFiles files, FormatGate gate) {
    var divergence = new DivergenceCheck(store, settings.electionTimeout());
    var node =
        new LocalRaftServer(
            settings, () -> new RaftStateMachine(store, observer, files::isFounder), divergence);
    var peers = new PeerRegistry(node.id(), peerClient, node::reconnect, loop::wake);
    node.refuse(peers::isOutdated);
    divergence.start(peers);
    var monitor = new ClusterMonitor(settings, node, peers, store, loop::status);
    LongSupplier appliedTerm = () -> store.position().applied().entry().getTerm();
    var index = new ReadIndex(node, peers, appliedTerm, settings.usesLeaderLease(), clock.system());
    var calls = new ConsistencyRpc(node, peerClient);
    return new NodeParts(
        settings,
        store,
        clock,
        files,
        node,
        peerClient,
        peers,
        monitor,
        new FailoverCheck(nodeId(), monitor, peers, profile),
        new ReadBarrier(
            store, index, divergence, () -> !state().isOutOfService() && monitor.isCaughtUp()),
        new StoreComparer(settings.compareInterval(), store, node, calls),
        new RepairTransfer(store, calls, new CheckpointReader(engine)),
        new RaftLogEraser(node, peers, store),
        gate);
  }

  /** Responds to the other nodes from now on. */
  private void serve(NodeParts parts, NodeWorker worker) {
    LocalRaftServer node = parts.node();
    ReadBarrier reads = parts.reads();
    var service = ServerServiceDefinition.builder(PeerMethod.SERVICE);
    PeerStream.addTo(
        service,
        node.id(),
        call ->
            switch (call.getCall()) {
              case TERM -> completedFuture(node.term());
              case ERASED_TO -> completedFuture(parts.eraser().reported());
              case READ_INDEX -> reads.readIndex().asLeader();
              case CAMPAIGN -> blocking(() -> node.campaign(call.getArgument()));
              case PRE_VOTE -> blocking(() -> worker.preVote(call.getArgument()));
              case COMMIT_TIME ->
                  blocking(() -> reads.divergence().commitTime(call.getArgument(), node, reads));
              case TERM_START ->
                  completedFuture(store.position().termStarts().startOf(call.getArgument()));
              case UNRECOGNIZED -> completedFuture(PeerStream.NONE);
            });
    forwarding.addTo(service);
    parts.comparer().addTo(service);
    parts.transfer().addTo(service);
    parts
        .peerClient()
        .addTo(service, this::handshake, parts.peers()::recordCaller, node::prepareToJoin);
    node.serve(service.build());
  }

  private HandshakeResponse.Builder handshake() {
    NodeStatus status = loop.status(); // before the members, so that no removal is missed
    LocalRaftServer node = running().node();
    return running()
        .failover()
        .addTo(node.describe())
        .setHttpAddresses(HttpAddress.encode(node.addresses().httpOf(node.members())))
        .setState(status.state().name())
        .setShutdownPhase(status.shutdownPhase().name())
        .setOldestRead(store.oldestRead())
        .setRemoving(status.removing());
  }

  private static CompletableFuture<Long> blocking(Supplier<Long> handler) {
    return CompletableFuture.supplyAsync(handler, PeerMethod.BLOCKING);
  }

  NodeParts running() {
    NodeParts now = running;
    if (now == null) {
      throw StoreErrors.unavailable("This node has not joined its cluster yet. Try again later.");
    }
    return now;
  }

  public String nodeId() {
    return settings.nodeId();
  }

  /** Whether this node takes writes. */
  public boolean isLeader() {
    return running != null && store.isLeading();
  }

  /**
   * The leader of the cluster. The result is null if no leader is known, if the cluster is still
   * forming, or if this node is not ready.
   */
  public @Nullable Member leader() {
    NodeParts now = running;
    return now == null || store.divergence().isFound() ? null : now.monitor().leader();
  }

  /** The state of this node. It may be up to a quarter of a second out of date. */
  public MemberState state() {
    return loop.status().state();
  }

  /**
   * Whether clients should use this node, which requires that the node is a member in service,
   * knows a leader, and keeps up with the leader. Knowing the leader is not enough, because a node
   * that is being added knows the leader while it is still receiving its copy of the store.
   */
  public boolean isReady() {
    return loop.status().isReady()
        && store.isTrusted()
        && leader() != null
        && !running().node().isStopped();
  }

  /** Whether this node has won an election, and is about to take writes. */
  public boolean isAboutToLead() {
    return running().node().hasLeaderRole()
        && !isLeader()
        && !state().isOutOfService()
        && !isForming();
  }

  /** Whether this node knows no leader, and reaches too few members to elect one. */
  public boolean isCutOff() {
    return leader() == null && !running().peers().reachesMajority();
  }

  /** Whether this node adds the initial members of a new cluster, which takes no writes yet. */
  public boolean isFormingCluster() {
    NodeParts now = running;
    return now != null && now.node().hasLeaderRole() && isForming();
  }

  /**
   * Whether the cluster is still forming and waits for other nodes. The result is false for a
   * cluster of one node, which also forms but waits for no other node.
   */
  private boolean isForming() {
    return settings.listed().size() > 1 && !loop.status().isFormed();
  }

  /**
   * Returns what this node is waiting for before it belongs to a complete cluster, or null if the
   * node already belongs to a complete cluster.
   */
  public @Nullable String awaited() {
    return loop.status().awaited();
  }

  /**
   * Returns the problems that would keep the cluster from serving after the loss of a node; empty
   * if there are no such problems.
   */
  public List<String> failoverProblems() {
    NodeParts now = running;
    String awaited = awaited();
    List<String> problems =
        awaited != null ? List.of(awaited) : now == null ? List.of() : now.failover().problems();
    return Stream.concat(refusals().stream(), problems.stream()).toList();
  }

  /** Returns those {@link #failoverProblems} that are members with too old a version. */
  public List<String> refusals() {
    NodeParts now = running;
    return now == null ? List.of() : now.peers().refusals();
  }

  /** Returns those {@link #failoverProblems} that are settings in which the nodes differ. */
  public List<String> differences() {
    return FailoverCheck.differences(running().failover().profiles());
  }

  /**
   * Tells the other nodes that the HTTP API of this node listens on {@code port}, and checks their
   * HTTP APIs with {@code probe} from now on. Called once, after {@link #start}.
   */
  public void onHttpStarted(int port, HttpProbe probe) {
    running().monitor().setBoundHttpPort(port);
    running().failover().setProbe(probe);
  }

  /** The unique id of this process, with which it responds to an {@link HttpProbe}. */
  public String processId() {
    return running().node().process();
  }

  /** How often the entries of this node have stopped committing while it led. */
  public long stalls() {
    return loop.status().stalls();
  }

  /** Whether a restart of the Raft server hangs, or the controller has failed. */
  public boolean isHung() {
    return loop.status().isHung();
  }

  /** Whether no majority agrees with the clock by which this node hides expired keys. */
  public boolean isClockSkewed() {
    return loop.status().isClockSkewed();
  }

  /** False if the store is known to be wrong, and must not even be copied. */
  public boolean hasTrustedStore() {
    return store.isTrusted();
  }

  /**
   * Whether the store may serve reads that accept an older state. Until a leader has checked it
   * once since the start, the store may have commits that its cluster lacks.
   */
  public boolean servesLocalReads() {
    NodeParts now = running;
    return now != null && now.reads().divergence().wasConfirmed() && store.isTrusted();
  }

  /** Whether this node or another member has reported a fingerprint in its {@link NodeProfile}. */
  public boolean isApiCertificate(String fingerprint) {
    return Stream.concat(Stream.of(profile.get()), running().peers().profiles().stream())
        .anyMatch(each -> each.apiCertificates().contains(fingerprint));
  }

  /** Whether the store differs or is corrupt, and has not been replaced yet. */
  public boolean needsRepair() {
    return store.quarantine().needsRepair();
  }

  /** How often this node has started to replace a store that differed or was corrupt. */
  public long repairs() {
    return store.quarantine().count();
  }

  /** Whether the last comparison in which this node took part found no majority. */
  public boolean isComparisonUndecided() {
    NodeParts now = running;
    return now != null && now.comparer().isUndecided();
  }

  /**
   * Compares the stores of all members. A member whose store differs from the majority starts its
   * repair. Works on any member. Throws {@code STORE_UNAVAILABLE} if this node is in no cluster
   * yet.
   */
  public DigestComparison compareStores() {
    return running().comparer().compare();
  }

  /** The cluster's part of erasures. Throws {@code STORE_UNAVAILABLE} before {@link #start}. */
  public RaftLogEraser eraser() {
    return running().eraser();
  }

  /** The state of the cluster, as far as this node knows. */
  public ClusterStatus status() {
    NodeParts now = running;
    return now == null
        ? new ClusterStatus(
            settings.clusterName(), nodeId(), state(), 0, null, Long.MAX_VALUE, List.of())
        : now.monitor().status();
  }

  /**
   * Waits until a read of the local store is linearizable, which means that the read sees every
   * write that any node had acknowledged or shown before this call. Works on the leader and on
   * followers.
   *
   * @return false if that cannot be ensured within a second, as on a node that is cut off, is far
   *     behind, or is out of service
   */
  public boolean awaitCurrent() throws InterruptedException {
    return running().reads().await();
  }

  /** Returns whether this node leads, both before and after {@link #awaitCurrent} has succeeded. */
  public boolean awaitCurrentAsLeader() throws InterruptedException {
    return isLeader() && running().reads().awaitAsLeader();
  }

  /**
   * Returns whether this node takes commits. Unlike {@link #awaitCurrentAsLeader}, it asks no other
   * node.
   */
  public boolean takesCommits() {
    return running != null && store.isTrusted() && store.isLeading();
  }

  /**
   * Passes the call of a client to the node {@code id}. Throws if that node is known to be down.
   */
  public ForwardedCall forward(String id, ForwardRequest.Builder call) throws ConnectException {
    return running().peers().forward(id, call);
  }

  /** Whether {@link #forward} can bring calls of the HTTP API to the node {@code id}. */
  public boolean takesHttpCalls(String id) {
    return running().peers().responds(id);
  }

  /** Returns the service for the calls that other members {@link #forward}. */
  public ForwardingService forwarding() {
    return forwarding;
  }

  /**
   * Makes a node a member, or readmits a node that has lost its disk. Waits until the node has a
   * copy of the store. Throws {@code STORE_UNAVAILABLE} if this node does not lead, or the other
   * node cannot be reached.
   */
  public void add(Member member) {
    settings.requireSameNetwork(member);
    request(id -> new Event.Add(id, member));
  }

  /** Removes a node from the cluster. Throws {@code NOT_FOUND}, and the errors of {@link #add}. */
  public void remove(String id) {
    request(requestId -> new Event.Remove(requestId, id));
  }

  /**
   * Transfers leadership to the node {@code to}, or to a node of the cluster's choice if {@code to}
   * is null. Throws {@code NOT_FOUND}, and {@code STORE_UNAVAILABLE} if that node cannot lead at
   * the moment. Also throws the errors of {@link #add}.
   */
  public void transferLeadershipTo(@Nullable String to) {
    request(id -> new Event.Transfer(id, to));
  }

  /**
   * Announces that this node stops, and waits at most {@code timeout} until the other nodes have a
   * majority without this node. Does not wait for a cluster that has no leader, or whose nodes all
   * stop. A node that the members file no longer lists may wait for a minute even if {@code
   * timeout} is shorter.
   */
  public void awaitQuorumOfOthers(Duration timeout) {
    if (settings.membersFile() != null) {
      settings.membersFile().reload();
    }
    if (!loop.hasEnded()) {
      request(id -> new Event.Stop(id, timeout.toMillis()));
    }
  }

  /**
   * Transfers leadership to another node before this node is stopped, if this node is the leader.
   * Requests that still arrive at this node are forwarded to the new leader.
   */
  public void transferLeadership() {
    if (!isLeader() || running().node().members().size() == 1) {
      return;
    }
    try {
      transferLeadershipTo(null);
    } catch (RuntimeException e) {
      log.info(
          "Node {} could not transfer leadership; the other nodes elect a leader once it has"
              + " stopped. {}",
          nodeId(),
          e.getMessage());
    }
  }

  private void request(LongFunction<Event.Request> withId) {
    var _ = running();
    loop.request(withId);
  }

  /**
   * Stops taking part in the cluster. If this node is the leader, another node first takes over
   * leadership. The store is closed afterward.
   */
  @Override
  public void close() {
    NodeParts now = running;
    if (now == null) {
      return;
    }
    transferLeadership();
    loop.close();
    now.reads().divergence().stop();
    now.peers().close();
    store.stopApplying();
    try {
      now.node().close();
    } finally {
      store.close();
    }
  }
}
