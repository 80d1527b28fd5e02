package io.varve.cluster;

import io.varve.cluster.LeaderStallDetector.Pending;
import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.MemberLifecycle;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.peer.PeerRegistry;
import io.varve.cluster.raft.LocalRaftServer;
import io.varve.cluster.raft.RaftOptions;
import io.varve.cluster.replica.AppliedIndex;
import io.varve.cluster.replica.Proposal;
import io.varve.cluster.replica.ReplicatedStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the state of this node up to date, and ends its leadership if its entries do not commit.
 * The thread of the monitor never waits for the disk or the network, because the monitor must
 * detect when they hang.
 */
final class MemberStateMonitor implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(MemberStateMonitor.class);

  private static final Duration PERIOD = Duration.ofMillis(100);

  /**
   * A leader may wait for an entry for this many election timeouts, and for at least this many
   * seconds.
   */
  private static final int STALL_TIMEOUTS = 3;

  private final ClusterSettings settings;
  private final LocalRaftServer node;
  private final PeerRegistry peers;
  private final ClusterMonitor clusterMonitor;
  private final MembershipAndClockCheck selfCheck;
  private final LeaderTransfer transfer;
  private final ReplicatedStore store;
  private final MemberLifecycle lifecycle;
  private final BooleanSupplier isDiskFull;
  private final LeaderStallDetector detector = new LeaderStallDetector(PERIOD);
  private final LeaderStallDetector snapshotDetector = new LeaderStallDetector(PERIOD);
  private final AtomicLong stalls = new AtomicLong();
  private final ScheduledExecutorService executor =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("varve-cluster-monitor").daemon().factory());

  /**
   * The position of the store when this node last stalled. Used only by the thread of the monitor.
   */
  private AppliedIndex stalledAt = AppliedIndex.START;

  MemberStateMonitor(
      ClusterSettings settings,
      LocalRaftServer node,
      PeerRegistry peers,
      ClusterMonitor clusterMonitor,
      MembershipAndClockCheck selfCheck,
      LeaderTransfer transfer,
      ReplicatedStore store,
      MemberLifecycle lifecycle,
      BooleanSupplier isDiskFull) {
    this.settings = settings;
    this.node = node;
    this.peers = peers;
    this.clusterMonitor = clusterMonitor;
    this.selfCheck = selfCheck;
    this.transfer = transfer;
    this.store = store;
    this.lifecycle = lifecycle;
    this.isDiskFull = isDiskFull;
  }

  void start() {
    var _ = executor.scheduleWithFixedDelay(this::run, 0, PERIOD.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** How often this node has stalled as the leader. Thread-safe. */
  long stalls() {
    return stalls.get();
  }

  private void run() {
    try {
      check();
    } catch (RuntimeException e) {
      log.debug("The Raft server cannot be checked while it starts or stops", e);
    }
  }

  private void check() {
    RaftServer.Division division = node.division();
    peers.update(division == null ? List.of() : division.getRaftConf().getAllPeers(), node::locate);
    clusterMonitor.update();
    boolean wasStalled = lifecycle.state() == MemberState.STALLED;
    Pending pending = division == null ? null : pending(division, wasStalled);
    boolean needsFollowers = division != null && waitsForFollowers(division.getRaftLog());
    checkSnapshot(needsFollowers && store.isSnapshotWaitingForCommit() ? pending : null);
    // A leader that waits for its last follower is not at fault, and still serves reads.
    boolean isToBlame = pending != null && (!needsFollowers || transfer.canStepDown());
    Duration limit = wasStalled || !peers.reachesMajority() ? limit().dividedBy(2) : limit();
    if (detector.isStalled(isToBlame ? pending : null, limit)) {
      stall(limit);
    } else if (!wasStalled || hasRecovered(division, pending)) {
      if (lifecycle.enter(role(division)) && wasStalled) {
        log.info("Node {} has caught up with its cluster, and serves again", settings.nodeId());
      }
    }
  }

  /**
   * Ends a deadlock in which a snapshot waits for a commit, and the commit waits for the follower
   * that needs the snapshot. The next leader sends the snapshot before it accepts writes.
   */
  private void checkSnapshot(@Nullable Pending awaited) {
    if (snapshotDetector.isStalled(awaited, limit())) {
      var _ = snapshotDetector.isStalled(null, limit()); // counts anew
      log.warn(
          "The leader {} steps down: a snapshot for a follower has waited {} ms for a commit. Check"
              + " the other followers with GET /v1/cluster",
          settings.nodeId(),
          limit().toMillis());
      transfer.stepDownWithoutSuccessor();
    }
  }

  /**
   * Whether the next entry to be committed is on the local disk, but not yet on a majority of the
   * nodes.
   */
  private static boolean waitsForFollowers(RaftLog entries) {
    return entries.getFlushIndex() > entries.getLastCommittedIndex();
  }

  /**
   * How long an entry may take to commit. The caller halves this limit if this node has stalled
   * before or cannot reach a majority.
   */
  private Duration limit() {
    long timeoutMs = Math.max(1000, settings.electionTimeout().toMillis());
    return Duration.ofMillis(timeoutMs * STALL_TIMEOUTS);
  }

  /**
   * The work that this node is waiting for as the leader, or null if there is no such work or this
   * node is not the leader.
   */
  private @Nullable Pending pending(RaftServer.Division division, boolean wasStalled) {
    DivisionInfo info = division.getInfo();
    if (!info.isLeader()) {
      return null;
    }
    long term = info.getCurrentTerm();
    Proposal oldest = store.oldestProposal();
    if (oldest != null) {
      long revision = oldest.entry().records().getLast().revision();
      return new Pending(term, revision, oldest.recordBytes());
    }
    long applied = store.position().applied().entry().getIndex();
    // A new leader may have to replicate an entry of any size that it has inherited.
    boolean mayBeLarge =
        !info.isLeaderReady() && !wasStalled && waitsForFollowers(division.getRaftLog());
    long bytes = mayBeLarge ? RaftOptions.ENTRY_BYTES.getSize() : 0;
    return division.getRaftLog().getNextIndex() > applied + 1
        ? new Pending(term, applied, bytes)
        : null;
  }

  private void stall(Duration limit) {
    stalledAt = store.position().applied();
    if (lifecycle.enter(MemberState.STALLED)) {
      stalls.incrementAndGet();
      log.warn(
          "The entries of the leader {} have not committed for {} ms. It steps down if the other"
              + " nodes can elect a leader. Check its disk, and whether its network drops large"
              + " packets",
          settings.nodeId(),
          limit.toMillis());
    }
    transfer.stepDown();
  }

  private boolean hasRecovered(RaftServer.@Nullable Division division, @Nullable Pending pending) {
    if (division == null) {
      return true;
    }
    boolean hasMoved = !store.position().applied().equals(stalledAt);
    return division.getInfo().isLeader()
        ? hasMoved || pending == null
        : hasMoved && clusterMonitor.isCaughtUp() && peers.reachesMajority();
  }

  private MemberState role(RaftServer.@Nullable Division division) {
    if (division == null || node.members().isEmpty()) {
      return MemberState.JOINING;
    }
    if (store.isLeading()) {
      return MemberState.LEADER;
    }
    if (division.getInfo().isLeaderReady()) {
      return MemberState.ELECTED;
    }
    if (selfCheck.isRemoved()) {
      return MemberState.REMOVED;
    }
    if (clusterMonitor.leader() == null) {
      return MemberState.CANDIDATE;
    }
    if (clusterMonitor.isLagging()) {
      return MemberState.LAGGING;
    }
    return isDiskFull.getAsBoolean() ? MemberState.DISK_FULL : MemberState.FOLLOWER;
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}
