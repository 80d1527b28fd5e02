package io.varve.cluster;

import io.varve.checkpoint.CheckpointEngine;
import io.varve.clock.StoreClock;
import io.varve.cluster.consistency.ConsistencyChecker;
import io.varve.cluster.consistency.DigestComparison;
import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.ClusterStatus;
import io.varve.cluster.model.HttpProbe;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.MemberLifecycle;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.model.NodeProfile;
import io.varve.cluster.model.ShutdownPhase;
import io.varve.cluster.peer.ForwardedCall;
import io.varve.cluster.peer.PeerCall;
import io.varve.cluster.peer.PeerClient;
import io.varve.cluster.peer.PeerRegistry;
import io.varve.cluster.peer.PeerStream;
import io.varve.cluster.peer.RpcExecutorSupplier;
import io.varve.cluster.raft.LocalRaftServer;
import io.varve.cluster.read.ReadIndex;
import io.varve.cluster.replica.DivergenceMarker;
import io.varve.cluster.replica.Proposal;
import io.varve.cluster.replica.RaftCommitLog;
import io.varve.cluster.replica.RaftStateMachine;
import io.varve.cluster.replica.ReplicatedStore;
import io.varve.model.ErrorCode;
import io.varve.model.StoreErrors;
import io.varve.model.StoreException;
import io.varve.store.StoreManager;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** This node as a member of its cluster, which it joins when it is started. Thread-safe. */
public final class ClusterNode implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ClusterNode.class);

  private static final long TICK_INTERVAL_MS = 200;
  private static final long MAINTENANCE_INTERVAL_MS = 1_000;
  private static final int FAILURES_UNTIL_WARNING = 30;

  /**
   * The pause between attempts to rejoin. The pause is needed because a node whose disk is full
   * fails again at the next entry.
   */
  private static final long REJOIN_INTERVAL_NANOS = Duration.ofSeconds(2).toNanos();

  /** How long the store of an elected node may take to accept writes. */
  private static final Duration ELECTED_TIMEOUT = Duration.ofMillis(400);

  /** How long a read waits for its read index, and for the entries up to it. */
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(1);

  private final ClusterSettings settings;
  private final ReplicatedStore store;
  private final StoreClock clock;
  private final CheckpointEngine engine;
  private final BooleanSupplier isDiskFull;
  private final ScheduledExecutorService ticker =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("varve-cluster-tick").daemon().factory());

  /** Runs the tasks that may wait too long for {@link #ticker}. */
  private final ScheduledExecutorService maintenance =
      Executors.newScheduledThreadPool(
          2, Thread.ofPlatform().name("varve-cluster-maintenance-", 1).daemon().factory());

  private final Supplier<NodeProfile> profile;
  private final DivergenceCheck divergenceCheck;
  private final MemberLifecycle lifecycle = new MemberLifecycle();

  /** Null until this node is started. */
  private volatile @Nullable Running running;

  /**
   * The deferred task that lets the store lead, for the term in which this node was elected while
   * its cluster was still forming.
   */
  private final AtomicReference<@Nullable Runnable> deferredLead = new AtomicReference<>();

  /** When this node last joined its cluster again. Used by one thread. */
  private long rejoinedNanos = System.nanoTime() - REJOIN_INTERVAL_NANOS;

  /**
   * The last problem of the cluster, kept so that each problem is logged only once. Used by one
   * thread.
   */
  private String lastProblem = "";

  /** The components that exist once the Raft server is started. Each is thread-safe. */
  record Running(
      LocalRaftServer node,
      PeerRegistry peers,
      ClusterBootstrap bootstrap,
      ClusterMonitor clusterMonitor,
      FailoverCheck failover,
      MembershipAndClockCheck selfCheck,
      ReadIndex reads,
      LeaderTransfer transfer,
      MemberStateMonitor stateMonitor,
      ConsistencyChecker consistency,
      MemberReconciler reconciler,
      ShutdownQuorumGuard guard,
      RaftLogEraser eraser,
      ElectionTimer elections) {}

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
    this.profile = profile;
    this.divergenceCheck = new DivergenceCheck(store, settings.electionTimeout());
    this.engine = engine;
    this.isDiskFull = isDiskFull;
    this.settings = settings;
    this.clock = clock;
    this.store = store;
  }

  /**
   * Joins the cluster with a store that is open, or bootstraps a new cluster. Called once. Throws
   * {@code STORE_UNAVAILABLE} if another process runs as this node, or if the data on disk does not
   * match the cluster, and {@code STORAGE_IO} if the disk fails.
   */
  public void start(StoreManager sessions) {
    PeerClient peerClient = new PeerClient(settings, clock);
    if (MembershipAndClockCheck.isIdTaken(peerClient, settings, "")) {
      throw StoreErrors.unavailable(duplicateIdMessage());
    }
    store.start(sessions);
    store.quarantine().onChange(this::onQuarantineChange);
    onQuarantineChange();
    store.divergence().onFound(() -> lifecycle.enter(MemberState.DIVERGED));
    Running started =
        assemble(new LocalRaftServer(settings, this::newStateMachine, divergenceCheck), peerClient);
    store.setMemberReports(started.failover);
    divergenceCheck.start(started.peers);
    running = started;
    started.elections.start();
    maintain(
        "look for moved members",
        new MemberLocator(settings, started.node, started.peers, peerClient)::runOnce);
    maintain("trim its Raft log", new RaftLogTrimmer(started.node, started.peers, store)::runOnce);
    started.reconciler.start();
    started.stateMonitor.start();
    started.consistency.start();
    var _ =
        ticker.scheduleWithFixedDelay(
            this::tick, TICK_INTERVAL_MS, TICK_INTERVAL_MS, TimeUnit.MILLISECONDS);
  }

  /** Repeats a task. Single failures are normal while the store or the Raft server restarts. */
  private void maintain(String description, Runnable task) {
    var failures = new AtomicInteger();
    Runnable guarded =
        () -> {
          try {
            task.run();
            failures.set(0);
          } catch (RuntimeException e) {
            log.atLevel(
                    failures.incrementAndGet() == FAILURES_UNTIL_WARNING ? Level.WARN : Level.DEBUG)
                .setCause(e)
                .log(
                    "Node {} cannot {}, and keeps retrying. {}",
                    nodeId(),
                    description,
                    e.getMessage());
          }
        };
    var _ =
        maintenance.scheduleWithFixedDelay(
            guarded, MAINTENANCE_INTERVAL_MS, MAINTENANCE_INTERVAL_MS, TimeUnit.MILLISECONDS);
  }

  private boolean couldLead() {
    return state() == MemberState.FOLLOWER
        && lifecycle.shutdownPhase() == ShutdownPhase.RUNNING
        && !running().selfCheck.isClockSkewed();
  }

  private Running assemble(LocalRaftServer node, PeerClient peerClient) {
    var peers = new PeerRegistry(node.id(), peerClient, node::reconnect);
    var monitor = new ClusterMonitor(settings, node, peers, store, lifecycle);
    LongSupplier appliedTerm = () -> store.position().applied().entry().getTerm();
    var reads = new ReadIndex(node, peers, appliedTerm, settings.usesLeaderLease(), clock.system());
    var failover = new FailoverCheck(settings.nodeId(), monitor, peers, profile);
    var eraser = new RaftLogEraser(node, peers, store);
    var elections = new ElectionTimer(node, peers, this::couldLead, settings.electionTimeout());
    serveCalls(node, reads, eraser, elections);
    serveHandshakes(node, peerClient, peers, failover);
    var bootstrap = new ClusterBootstrap(settings, node, peerClient, store);
    var selfCheck = new MembershipAndClockCheck(settings, node, peers, peerClient, clock);
    var transfer = new LeaderTransfer(settings, node, peers, monitor);
    var host = new ConsistencyChecker.Host(node, ticker, this::transferLeadership);
    return new Running(
        node,
        peers,
        bootstrap,
        monitor,
        failover,
        selfCheck,
        reads,
        transfer,
        new MemberStateMonitor(
            settings, node, peers, monitor, selfCheck, transfer, store, lifecycle, isDiskFull),
        new ConsistencyChecker(settings, store, peerClient, host, engine),
        new MemberReconciler(settings, this, node, peers, bootstrap, lifecycle),
        new ShutdownQuorumGuard(settings, node, peers, peerClient, monitor, transfer, lifecycle),
        eraser,
        elections);
  }

  /** Responds to each {@link PeerCall} from now on. */
  private void serveCalls(
      LocalRaftServer node, ReadIndex reads, RaftLogEraser eraser, ElectionTimer elections) {
    node.serve(
        PeerStream.service(
            node.id(),
            Map.of(
                PeerCall.TERM,
                _ -> CompletableFuture.completedFuture(node.term()),
                PeerCall.ERASED_TO,
                _ -> CompletableFuture.completedFuture(eraser.reported()),
                PeerCall.READ_INDEX,
                _ -> reads.asLeader(),
                PeerCall.CAMPAIGN,
                blocking(node::campaign),
                PeerCall.PRE_VOTE,
                blocking(elections::preVote),
                PeerCall.COMMIT_TIME,
                blocking(revision -> divergenceCheck.commitTime(revision, this)))));
  }

  private static LongFunction<CompletableFuture<Long>> blocking(LongFunction<Long> handler) {
    return argument ->
        CompletableFuture.supplyAsync(() -> handler.apply(argument), RpcExecutorSupplier.BLOCKING);
  }

  private void serveHandshakes(
      LocalRaftServer node, PeerClient peerClient, PeerRegistry peers, FailoverCheck failover) {
    node.serve(
        peerClient.service(
            () ->
                failover
                    .addTo(node.handshake())
                    .with(lifecycle.state(), lifecycle.shutdownPhase(), store.oldestRead()),
            node::prepareToJoin,
            peers::recordCaller));
  }

  private String duplicateIdMessage() {
    return ("Another process already runs as node %s. Give each node its own id"
            + " (varve.cluster.node-id), and each disk to one node only.")
        .formatted(settings.self().describe());
  }

  private RaftStateMachine newStateMachine() {
    return new RaftStateMachine(
        store, this::becomeLeader, this::fail, () -> ClusterBootstrap.isUnfinished(settings));
  }

  private void fail() {
    lifecycle.enter(MemberState.FAILED);
  }

  /**
   * Updates the state of the node when a quarantine starts or ends. A failed node stays failed
   * until its Raft server is restarted, and a repair needs that restart too.
   */
  private void onQuarantineChange() {
    if (store.quarantine().isActive()) {
      if (state() != MemberState.FAILED) {
        lifecycle.enter(MemberState.REPAIRING);
      }
    } else if (state() == MemberState.REPAIRING) {
      lifecycle.enter(MemberState.STARTING);
    }
  }

  Running running() {
    Running now = running;
    if (now == null) {
      throw StoreErrors.unavailable("This node has not joined its cluster yet. Try again later.");
    }
    return now;
  }

  /**
   * Does the periodic work for the current state of the node. May wait for the disk and for other
   * nodes.
   */
  private void tick() {
    Running now = running();
    try {
      if (now.selfCheck.isDuplicate()) {
        lifecycle.enter(MemberState.DUPLICATE);
      } else if (now.node.isStopped() || now.node.needsRestart()) {
        fail();
      }
      switch (lifecycle.state()) {
        case DUPLICATE -> leave(now.node);
        case DIVERGED -> keepStoreAndLeave(now.node);
        case FAILED -> rejoin(now);
        case JOINING -> now.bootstrap.join();
        case ELECTED -> tickAsElected(now);
        case REPAIRING -> transferIfElected(now);
        case LEADER -> tickAsLeader(now);
        case FOLLOWER -> now.bootstrap.forgetBootstrap();
        case STARTING, CANDIDATE, LAGGING, DISK_FULL, REMOVED, STALLED, CLOSED -> {}
      }
      lastProblem = "";
    } catch (RuntimeException e) {
      String problem = String.valueOf(e.getMessage());
      if (!problem.equals(lastProblem)) {
        log.warn(
            "Node {} (state {}) cannot {}, and keeps retrying. {}",
            nodeId(),
            state(),
            taskOf(state()),
            problem,
            e);
        lastProblem = problem;
      }
    }
  }

  /** Returns a description of the work that {@link #tick} does in a state, for the log. */
  private static String taskOf(MemberState state) {
    return switch (state) {
      case DUPLICATE, DIVERGED -> "stop its Raft server";
      case FAILED, STARTING -> "restart its Raft server";
      case JOINING, FOLLOWER -> "join or bootstrap the cluster";
      case ELECTED -> "add the initial members or transfer leadership";
      case REPAIRING -> "transfer leadership";
      case LEADER, CANDIDATE, LAGGING, DISK_FULL, REMOVED, STALLED, CLOSED ->
          "complete a task of the leader";
    };
  }

  /**
   * Leaves the cluster until the next start, because two processes with the same id could vote
   * twice.
   */
  private void leave(LocalRaftServer node) {
    if (!node.isStopped()) {
      log.error(
          "{} This process stays out of the cluster until it is restarted", duplicateIdMessage());
      node.close();
    }
  }

  /** Ends the watches and the jobs of a store that has diverged, and leaves the cluster. */
  private void keepStoreAndLeave(LocalRaftServer node) {
    if (!store.isStopped()) {
      store.stopApplying();
      store.sessions().suspend(DivergenceMarker.REFUSAL);
      node.close();
    }
  }

  /** Restarts the node from what is on disk, unless the last attempt was a moment ago. */
  private void rejoin(Running now) {
    if (System.nanoTime() - rejoinedNanos >= REJOIN_INTERVAL_NANOS && !now.node.isStopping()) {
      if (!now.selfCheck.isRemoved() && !now.node.hasOldAddresses()) {
        log.warn(
            "The Raft server of node {} has failed, and is restarted to rejoin the cluster. The"
                + " cause is a disk or store error logged above, or a long pause of the process",
            nodeId());
      }
      rejoinedNanos = System.nanoTime();
      now.node.restart(
          () -> {
            // This waits for the disk. Meanwhile the leader must not count this node's heartbeats.
            store.position().rewind();
            lifecycle.enter(MemberState.STARTING);
            onQuarantineChange();
          });
    }
  }

  /**
   * Completes the formation of the cluster if necessary, and only then lets the store accept
   * writes.
   */
  private void tickAsElected(Running now) {
    boolean wasForming = now.clusterMonitor.isForming();
    if (wasForming) {
      now.bootstrap.continueBootstrap();
    }
    Runnable lead = deferredLead.getAndSet(null);
    if (lead != null) {
      lead.run(); // defers itself again while the cluster forms
    } else if (!wasForming) {
      transferIfNotWritable(now);
    }
  }

  /** Transfers leadership if this node was elected, but its store still takes no writes. */
  private void transferIfNotWritable(Running now) {
    if (lifecycle.hasBeen(MemberState.ELECTED, ELECTED_TIMEOUT) && !isLeader()) {
      log.warn(
          "Node {} was elected, but does not accept writes after {} ms; transferring leadership to"
              + " another node. Check the state of its store and its clock",
          nodeId(),
          ELECTED_TIMEOUT.toMillis());
      now.transfer.toAny();
    }
  }

  /**
   * Transfers leadership away if this node was elected during a repair. A node under repair still
   * takes part in elections, and may win an election.
   */
  private void transferIfElected(Running now) {
    RaftServer.Division division = now.node.division();
    if (division != null && division.getInfo().isLeaderReady() && store.quarantine().isClosed()) {
      now.transfer.toAny();
    }
  }

  /** Does the periodic work of a leader. */
  private void tickAsLeader(Running now) {
    if (!isLeader()) {
      return; // the state is a moment old
    }
    if (now.selfCheck.isClockSkewed()) {
      now.transfer.toAny();
    } else if (isDiskFull.getAsBoolean() && now.transfer.hasSuccessor()) {
      log.warn(
          "The disk of node {} is full; transferring leadership to another node. Free disk space,"
              + " or enlarge the volume",
          nodeId());
      now.transfer.toAny();
    } else if (store.sessions().latest().store().replica().isFlushBlocked()
        && now.transfer.hasSuccessor()) {
      log.warn(
          "Node {} cannot flush its corrupt store; transferring leadership to another node",
          nodeId());
      now.transfer.toAny();
    } else {
      now.bootstrap.forgetBootstrap();
      store.raiseSafePoint(now.clusterMonitor.oldestReadOfFollowers());
    }
  }

  private void becomeLeader(long term, BooleanSupplier isElected) {
    Running now = running;
    if (now == null || now.clusterMonitor.isForming()) {
      // Of two calls that race, the one for the later term must remain.
      var _ =
          deferredLead.updateAndGet(
              other -> isElected.getAsBoolean() ? () -> becomeLeader(term, isElected) : other);
      return;
    }
    if (!now.selfCheck.mayLead()) {
      return; // the next ticks transfer leadership
    }
    try {
      store.lead(new RaftCommitLog.Leadership(term, this::propose), isElected);
    } catch (StoreException e) {
      // The next ticks transfer leadership.
      log.warn(
          "Node {} was elected in term {}, but its store cannot accept writes; another node will"
              + " take over. {}",
          nodeId(),
          term,
          e.getMessage(),
          e);
      if (e.code() == ErrorCode.STORAGE_CORRUPTED) {
        fail(); // it gets the entries again
      }
    }
  }

  private void propose(Proposal proposal) {
    Running now = running();
    var _ =
        now.node
            .submit(RaftClientRequest.writeRequestType(), proposal)
            .whenComplete(
                (reply, error) -> {
                  if (reply == null || !reply.isSuccess()) {
                    log.debug("Ratis has refused a proposal; this node steps down", error);
                    store.proposalFailed(proposal.log()); // it is unknown which members have it
                  }
                });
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
    Running now = running;
    return now == null || state() == MemberState.DIVERGED ? null : now.clusterMonitor.leader();
  }

  /**
   * The state of this node. The Raft role in the result may be up to a tenth of a second out of
   * date.
   */
  public MemberState state() {
    return lifecycle.state();
  }

  /**
   * Whether clients should use this node, which requires that the node is a member in service,
   * knows a leader, and keeps up with the leader. Knowing the leader is not enough, because a node
   * that is being added knows the leader while it is still receiving its copy of the store.
   */
  public boolean isReady() {
    Running now = running;
    return now != null
        && !state().isOutOfService()
        && !now.node.isStopped()
        && now.node.isMember()
        && now.clusterMonitor.leader() != null
        && !now.clusterMonitor.isLagging();
  }

  /** Whether this node has won an election, and is about to take writes. */
  public boolean isAboutToLead() {
    RaftServer.Division division = running().node.division();
    return division != null
        && division.getInfo().isLeader()
        && !isLeader()
        && !state().isOutOfService()
        && !isForming();
  }

  /** Whether this node knows no leader, and reaches too few members to elect one. */
  public boolean isCutOff() {
    return leader() == null && !running().peers.reachesMajority();
  }

  /** Whether this node adds the initial members of a new cluster, which takes no writes yet. */
  public boolean isFormingCluster() {
    Running now = running;
    RaftServer.Division division = now == null ? null : now.node.division();
    return division != null && division.getInfo().isLeader() && isForming();
  }

  /**
   * Whether the cluster is still forming and waits for other nodes. The result is false for a
   * cluster of one node, which also forms but waits for no other node.
   */
  private boolean isForming() {
    return settings.listed().size() > 1 && running().clusterMonitor.isForming();
  }

  /**
   * Returns what this node is waiting for before it belongs to a complete cluster, or null if the
   * node already belongs to a complete cluster.
   */
  public @Nullable String awaited() {
    Running now = running;
    if (now != null && isForming()) {
      List<String> missing = now.bootstrap.missing().stream().map(Member::id).toList();
      return "The cluster is forming, and takes no writes until it could lose a node. It waits for "
          + (missing.isEmpty()
              ? "its members to commit the final configuration."
              : "these nodes to join: " + String.join(", ", missing) + ".");
    }
    String obstacle =
        now == null || state() != MemberState.JOINING ? "" : now.bootstrap.joinObstacle();
    return obstacle.isEmpty() ? null : obstacle + ".";
  }

  /**
   * Returns the problems that would keep the cluster from serving after the loss of a node; empty
   * if there are no such problems.
   */
  public List<String> failoverProblems() {
    Running now = running;
    String awaited = awaited();
    if (awaited != null) {
      return List.of(awaited);
    }
    return now == null ? List.of() : now.failover.problems();
  }

  /** Returns those {@link #failoverProblems} that are settings in which the nodes differ. */
  public List<String> differences() {
    return FailoverCheck.differences(running().failover.profiles());
  }

  /**
   * Tells the other nodes that the HTTP API of this node listens on {@code port}, and checks their
   * HTTP APIs with {@code probe} from now on. Called once, after {@link #start}.
   */
  public void onHttpStarted(int port, HttpProbe probe) {
    running().clusterMonitor.setBoundHttpPort(port);
    running().failover.start(probe);
  }

  /** The unique id of this process, with which it responds to an {@link HttpProbe}. */
  public String processId() {
    return running().node.handshake().process();
  }

  /** How often the entries of this node have stopped committing while it led. */
  public long stalls() {
    Running now = running;
    return now == null ? 0 : now.stateMonitor.stalls();
  }

  /** False if the store must not serve even reads that accept an older state. */
  public boolean hasTrustedStore() {
    return state() != MemberState.REPAIRING && state() != MemberState.DIVERGED;
  }

  /** Whether this node or another member has reported a fingerprint in its {@link NodeProfile}. */
  public boolean isApiCertificate(String fingerprint) {
    return Stream.concat(Stream.of(profile.get()), running().peers.profiles().stream())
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
    Running now = running;
    return now != null && now.consistency.isUndecided();
  }

  /**
   * Compares the stores of all members. A member whose store differs from the majority starts its
   * repair. Works on any member. Throws {@code STORE_UNAVAILABLE} if this node is in no cluster
   * yet.
   */
  public DigestComparison compareStores() {
    return running().consistency.compare();
  }

  /** The cluster's part of erasures. Throws {@code STORE_UNAVAILABLE} before {@link #start}. */
  public RaftLogEraser eraser() {
    return running().eraser;
  }

  /** The state of the cluster, as far as this node knows. */
  public ClusterStatus status() {
    Running now = running;
    return now == null
        ? new ClusterStatus(
            settings.clusterName(), nodeId(), state(), 0, null, Long.MAX_VALUE, List.of())
        : now.clusterMonitor.status();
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
    Running now = running();
    boolean mayRead =
        isLeader()
            ? hasTrustedStore()
            : !state().isOutOfService() && now.clusterMonitor.isCaughtUp();
    if (!mayRead) {
      return false;
    }
    long deadlineNanos = System.nanoTime() + READ_TIMEOUT.toNanos();
    try {
      long index = now.reads.next().get(READ_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
      return index != PeerCall.NONE
          && store.awaitApplied(index, deadlineNanos)
          && (isLeader() || divergenceCheck.awaitConfirmed(deadlineNanos));
    } catch (ExecutionException | TimeoutException e) {
      log.debug("No leader has confirmed a read index", e);
      return false;
    }
  }

  /** Returns whether this node leads, both before and after {@link #awaitCurrent} has succeeded. */
  public boolean awaitCurrentAsLeader() throws InterruptedException {
    return isLeader() && awaitCurrent() && isLeader();
  }

  /**
   * Sends the request of a client to the member {@code id}. The result fails with {@link
   * java.net.ConnectException} if the member has certainly not executed it.
   */
  public CompletableFuture<byte[]> forward(String id, byte[] request) {
    return running().peers.forward(id, request);
  }

  /**
   * Registers the handler for requests that other members {@link #forward}. {@code handler} may
   * block, but must not throw.
   */
  public void serveForwarded(UnaryOperator<byte[]> handler) {
    running().node.serve(ForwardedCall.service(handler));
  }

  /**
   * Makes a node a member, or readmits a node that has lost its disk. Waits until the node has a
   * copy of the store. Throws {@code STORE_UNAVAILABLE} if this node does not lead, or the other
   * node cannot be reached.
   */
  public void add(Member member) {
    settings.requireSameNetwork(member);
    requireLeader();
    running().bootstrap.add(member);
  }

  /** Removes a node from the cluster. Throws {@code NOT_FOUND}, and the errors of {@link #add}. */
  public void remove(String id) {
    requireLeader();
    if (!running()
        .transfer
        .hasResponsiveMajorityWithout(id)) { // it could neither be made nor taken back
      throw StoreErrors.unavailable(
          ("Cannot remove node %s: most of the remaining members do not respond, so the"
                  + " cluster could commit no writes. Start those members first.")
              .formatted(id));
    }
    running().bootstrap.remove(id);
  }

  /**
   * Transfers leadership to the node {@code to}, or to a node of the cluster's choice if {@code to}
   * is null. Throws {@code NOT_FOUND}, and {@code STORE_UNAVAILABLE} if that node cannot lead at
   * the moment. Also throws the errors of {@link #add}.
   */
  public void transferLeadershipTo(@Nullable String to) {
    requireLeader();
    if (to == null) {
      running().transfer.toAny();
    } else {
      running().transfer.to(to);
    }
  }

  /**
   * Announces that this node stops, and waits at most {@code timeout} until the other nodes have a
   * majority without this node. Does not wait for a cluster that has no leader, or whose nodes all
   * stop. A node that the members file no longer lists may wait for a minute even if {@code
   * timeout} is shorter.
   */
  public void awaitQuorumOfOthers(Duration timeout) throws InterruptedException {
    running().guard.await(timeout);
  }

  /**
   * Transfers leadership to another node before this node is stopped, if this node is the leader.
   * Requests that still arrive at this node are forwarded to the new leader.
   */
  public void transferLeadership() {
    if (!isLeader() || running().node.members().size() == 1) {
      return;
    }
    try {
      running().transfer.toAny();
    } catch (RuntimeException e) {
      log.info(
          "Node {} could not transfer leadership; the other nodes elect a leader once it has"
              + " stopped. {}",
          nodeId(),
          e.getMessage());
    }
  }

  private void requireLeader() {
    if (!isLeader()) {
      throw StoreErrors.unavailable(
          "This node is not the leader. Send the request to the leader, or try again.");
    }
  }

  /**
   * Stops taking part in the cluster. If this node is the leader, another node first takes over
   * leadership. The store is closed afterward.
   */
  @Override
  public void close() {
    ticker.shutdownNow();
    maintenance.shutdown();
    divergenceCheck.stop();
    Running now = running;
    if (now == null) {
      return;
    }
    now.elections.close();
    now.reconciler.close();
    now.consistency.close();
    now.selfCheck.close();
    now.failover.close();
    transferLeadership();
    lifecycle.enter(MemberState.CLOSED);
    now.stateMonitor.close();
    now.peers.close();
    store.stopApplying();
    try {
      now.node.close();
    } finally {
      store.close();
    }
  }
}
