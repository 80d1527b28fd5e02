package io.varve.cluster.corrections;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.StreamSupport;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.AwaitForSignal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the log of a leader to one follower, and never fails. Thread-safe.
 *
 * <p>An appender of Ratis may throw an exception when its connection breaks. Ratis then replaces
 * the appender, and loses its knowledge of the follower. This appender therefore runs the gRPC
 * appenders of Ratis one after the other, all with the same {@link FollowerInfo}.
 */
final class RetryingLogAppender extends LogAppenderBase {
  private static final Logger log = LoggerFactory.getLogger(RetryingLogAppender.class);

  private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

  /**
   * The delay before a commit is announced separately. In a busy cluster, the next entry follows
   * within this time and carries the commit index.
   */
  private static final long ANNOUNCE_DELAY_MS = RetainedSignal.BRIEF_MS;

  /**
   * The number of snapshot transfers that count as progress. A snapshot whose transfer has broken
   * this often will probably never arrive.
   */
  private static final int MAX_COUNTED_TRANSFERS = 3;

  /**
   * A commit index that a read on the follower is waiting for, and that is therefore announced at
   * once.
   */
  private final AtomicLong awaitedIndex = new AtomicLong(RaftLog.INVALID_LOG_INDEX);

  /** The chunks of the first {@link #MAX_COUNTED_TRANSFERS} transfers of a snapshot. */
  private final AtomicLong sentChunks = new AtomicLong();

  private final RetainedSignal wakeUp;
  private final Predicate<RaftPeerId> isRefused;

  private volatile boolean isAdditionAbandoned;

  /** Whether an entry for the follower could not be read. Used by the thread of the appender. */
  private boolean needsSnapshot;

  /** The transfers of a snapshot that have begun. Used by the thread of the appender. */
  private long transfers;

  RetryingLogAppender(
      RaftServer.Division leader,
      LeaderState state,
      FollowerInfo follower,
      Predicate<RaftPeerId> isRefused) {
    super(leader, state, follower);
    this.isRefused = isRefused;
    wakeUp =
        new RetainedSignal(
            follower.getName(),
            () -> hasAppendEntries() || awaitedIndex.get() > follower.getCommitIndex());
  }

  @Override
  public AwaitForSignal getEventAwaitForSignal() {
    return wakeUp;
  }

  @Override
  public void run() throws InterruptedException, InterruptedIOException {
    while (isRunning()) {
      if (!isAbandoned()) {
        runAttempt();
      }
      Thread.sleep(RETRY_PAUSE);
    }
  }

  private void runAttempt() throws InterruptedIOException {
    Attempt attempt = new Attempt(getServer(), getLeaderState(), getFollower());
    try {
      attempt.run();
    } catch (InterruptedIOException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      log.debug("Cannot send the Raft log to node {}; retrying", getFollowerId(), e);
      needsSnapshot |= e instanceof RaftLogIOException;
    } finally {
      attempt.end();
    }
  }

  private boolean isAbandoned() {
    return (isAdditionAbandoned && isAdding()) || isRefused.test(getFollowerId());
  }

  /**
   * Throws if the node is refused, or its addition was abandoned. An attempt must end with an
   * exception, because Ratis treats a transfer that merely stops as complete.
   */
  private void requireNotAbandoned() {
    if (isAbandoned()) {
      throw new IllegalStateException("The node gets no more entries.");
    }
  }

  /** Sends a commit index without delay, as soon as the follower has synced that entry. */
  void announce(long commitIndex) {
    if (awaitedIndex.getAndAccumulate(commitIndex, Math::max) < commitIndex) {
      notifyLogAppender();
    }
  }

  /** Whether the follower is not a member yet, because it is still catching up. */
  boolean isAdding() {
    return getLeaderState().isFollowerBootstrapping(getFollower());
  }

  /** Returns a number that grows while the follower gets new chunks or entries. */
  long progress() {
    return sentChunks.get() + getFollower().getMatchIndex();
  }

  /** Makes Ratis check whether an addition is complete or has timed out. */
  void checkAddition() {
    getLeaderState().onFollowerSuccessAppendEntries(getFollower());
  }

  /** Sends nothing more to a node that is being added, so that Ratis times the addition out. */
  void abandonAddition() {
    isAdditionAbandoned = true;
  }

  /** Ratis needs call ids only for its linearizable reads, which Varve does not use. */
  @Override
  public long getCallId() {
    return 0;
  }

  @Override
  public Comparator<Long> getCallIdComparator() {
    return Comparator.naturalOrder();
  }

  /**
   * A gRPC appender that runs on the thread of the enclosing appender. This appender also tells the
   * follower of each commit. Ratis reports a commit only with the next entry or regular heartbeat,
   * and the reads and watchers of the follower would have to wait that long.
   */
  private final class Attempt extends GrpcLogAppender {
    private volatile boolean hasEnded;
    private long announcedIndex = RaftLog.INVALID_LOG_INDEX;
    private long noticedIndex = RaftLog.INVALID_LOG_INDEX;
    private long noticedNanos;
    private LogEntryProto snapshotMembers = LogEntryProto.getDefaultInstance();

    Attempt(RaftServer.Division leader, LeaderState state, FollowerInfo follower) {
      super(leader, state, follower);
    }

    @Override
    public boolean isRunning() {
      return !hasEnded && RetryingLogAppender.this.isRunning();
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
      return RetryingLogAppender.this.getEventAwaitForSignal();
    }

    @Override
    public long getHeartbeatWaitTimeMs() {
      long regularMs = super.getHeartbeatWaitTimeMs();
      long index = committedAndSyncedIndex();
      // For a heartbeat, Ratis drops the entries that it has collected. They have the index too.
      if (index <= Math.max(announcedIndex, getFollower().getCommitIndex())
          || hasPendingDataRequests()
          || hasAppendEntries()) {
        return regularMs;
      }
      if (index != noticedIndex) {
        noticedIndex = index;
        noticedNanos = wakeUp.signaledNanos();
      }
      long waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - noticedNanos);
      return index <= awaitedIndex.get() ? 0 : Math.min(regularMs, ANNOUNCE_DELAY_MS - waitedMs);
    }

    /**
     * Returns the highest index that is committed and that the follower has synced. A follower
     * ignores the commit of an entry that it has not synced yet.
     */
    private long committedAndSyncedIndex() {
      return Math.min(getRaftLog().getLastCommittedIndex(), getFollower().getMatchIndex());
    }

    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(
        long callId, boolean heartbeat) throws RaftLogIOException {
      requireNotAbandoned();
      long index = committedAndSyncedIndex();
      boolean isIdle = !hasPendingDataRequests(); // otherwise a heartbeat has no commit index
      AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeat);
      if (request != null && (isIdle || request.getEntriesCount() > 0)) {
        announcedIndex = index;
      }
      if (request != null && request.getEntriesCount() > 0) {
        wakeUp.expectSignals();
      }
      return request;
    }

    /**
     * Decides whether the follower needs a snapshot. The log of a cluster lacks the data that its
     * first store already had. A follower must therefore never get only the log from its start,
     * which Ratis would send after a snapshot transfer has broken.
     */
    @Override
    public boolean shouldInstallSnapshot(boolean hasSnapshot) {
      boolean isAtStart = getFollower().getNextIndex() == RaftLog.LEAST_VALID_LOG_INDEX;
      return needsSnapshot
          || (hasSnapshot && isAtStart)
          || super.shouldInstallSnapshot(hasSnapshot);
    }

    @Override
    public Iterable<InstallSnapshotRequestProto> newInstallSnapshotRequests(
        String requestId, SnapshotInfo snapshot) {
      needsSnapshot = false;
      transfers++;
      var chunks = super.newInstallSnapshotRequests(requestId, snapshot);
      return () -> StreamSupport.stream(chunks.spliterator(), false).map(this::prepare).iterator();
    }

    private InstallSnapshotRequestProto prepare(InstallSnapshotRequestProto chunk) {
      requireNotAbandoned();
      if (transfers <= MAX_COUNTED_TRANSFERS) {
        sentChunks.incrementAndGet();
      }
      if (chunk.getSnapshotChunk().getRequestIndex() == 0) {
        long index = chunk.getSnapshotChunk().getTermIndex().getIndex();
        snapshotMembers =
            SnapshotMembers.at(index, chunk.getLastRaftConfigurationLogEntryProto(), getRaftLog());
      }
      return chunk.toBuilder().setLastRaftConfigurationLogEntryProto(snapshotMembers).build();
    }

    void end() {
      hasEnded = true;
      var _ = stopAsync();
    }
  }
}
