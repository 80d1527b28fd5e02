package io.varve.cluster.corrections;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.FollowerInfoProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the requests of other nodes to Ratis one at a time, as the proof of Raft assumes.
 * Thread-safe; each method blocks until it has the reply.
 *
 * <p><b>Invariant:</b> a request that may change the term, the vote, the log or the members holds
 * one lock from before Ratis checks the request until its effects are on disk. Ratis itself checks
 * under its own lock and acts after releasing it. docs/internals/cluster.md shows why the invariant
 * is sufficient.
 *
 * <p>Two kinds of request do not wait for the lock, because they change none of that state: a
 * pre-vote, and a heartbeat of a term that this node is known to have reached.
 *
 * <p>If the invariant cannot be kept, the handler refuses all further requests, and {@link
 * #needsRestart} returns true. A restart returns the node to the state on its disk.
 */
final class SerialRequestHandler implements RaftServerProtocol {
  private static final Logger log = LoggerFactory.getLogger(SerialRequestHandler.class);

  private static final long NO_TERM = -1;
  private static final String STOPPED = "The Raft server of this node is stopped.";

  private static final Duration SYNC_POLL_INTERVAL = Duration.ofMillis(1);
  private static final Duration CLOSE_POLL_INTERVAL = Duration.ofMillis(100);

  private final CompletableFuture<RaftServer> ratis;
  private final Duration timeout;
  private final LeaderRequestCheck leaderCheck;
  private final Predicate<RaftPeerId> isRefused;
  private final ReentrantLock lock = new ReentrantLock(true);

  /** The requests that Ratis has not replied to, including heartbeats without the lock. */
  private final AtomicInteger requestsInProgress = new AtomicInteger();

  /** The term of the running node when the lock was last released. */
  private volatile long settledTerm = NO_TERM;

  /** The term of the request that holds the lock, if that term was new to this node. */
  private volatile long arrivingTerm = NO_TERM;

  /** The last entry of the log when the whole log was last seen synced. Guarded by the lock. */
  private @Nullable TermIndex syncedEntry;

  /** Why all requests are refused; null while requests are handled. */
  private volatile @Nullable String refusal;

  private volatile boolean hasFailed;

  /**
   * Creates the handler of a server.
   *
   * @param ratis completes before the server listens
   * @param timeout how long a request may wait for its sync. A request waits for the lock for a
   *     quarter of that time
   */
  SerialRequestHandler(
      CompletableFuture<RaftServer> ratis,
      Duration timeout,
      LeaderRequestCheck leaderCheck,
      Predicate<RaftPeerId> isRefused) {
    this.ratis = ratis;
    this.timeout = timeout;
    this.leaderCheck = leaderCheck;
    this.isRefused = isRefused;
  }

  @Override
  public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request)
      throws IOException {
    Division division = divisionOf(request.getServerRequest());
    leaderCheck.check(LeaderRequestCheck.Request.of(request), division.getInfo()::getCurrentTerm);
    long term = request.getLeaderTerm();
    if (request.getEntriesCount() > 0) {
      return serially(division, term, () -> append(division, request));
    }
    if (term > settledTerm) {
      return serially(division, term, () -> heartbeat(division, request));
    }
    return lock.tryLock()
        ? runAndUnlock(division, term, () -> heartbeat(division, request))
        : callAppend(division, request);
  }

  private AppendEntriesReplyProto append(Division division, AppendEntriesRequestProto request)
      throws IOException {
    RaftLog entries = division.getRaftLog();
    TermIndex lastBefore = awaitSync(division);
    TermIndex lastSent = TermIndex.valueOf(request.getEntriesList().getLast());
    if (entries.contains(lastSent)) {
      // Given these entries again, Ratis would forget each change of members that follows them.
      var heartbeat = request.toBuilder().clearEntries().setPreviousLog(lastSent.toProto()).build();
      var reply = callAppend(division, heartbeat).toBuilder().setIsHearbeat(false).build();
      return acknowledge(division, heartbeat, reply);
    }
    AppendEntriesReplyProto reply;
    try {
      reply =
          lastMemberChange(request).isPresent()
              ? callAppendTwice(division, request)
              : callAppend(division, request);
    } catch (IOException e) {
      if (entries.isOpened() && !Objects.equals(lastBefore, entries.getLastEntryTermIndex())) {
        throw fail("an append has failed after it changed the Raft log (" + e.getMessage() + ")");
      }
      throw e;
    }
    if (reply.getServerReply().getSuccess()) {
      requireStored(division, request.getLeaderTerm());
    }
    return reply;
  }

  /** Returns the index of the last change of members in the request, if there is one. */
  private static OptionalLong lastMemberChange(AppendEntriesRequestProto request) {
    return request.getEntriesList().stream()
        .filter(LogEntryProto::hasConfigurationEntry)
        .mapToLong(LogEntryProto::getIndex)
        .max();
  }

  /**
   * Appends entries that change the members, and then appends the same entries again. Ratis first
   * adopts the new members, but forgets them if the entries make Ratis truncate its log. The second
   * append truncates nothing, so the members stay.
   */
  private AppendEntriesReplyProto callAppendTwice(
      Division division, AppendEntriesRequestProto request) throws IOException {
    // Ratis would refuse to repeat entries that are committed.
    var uncommitted = request.toBuilder().setLeaderCommit(RaftLog.INVALID_LOG_INDEX).build();
    AppendEntriesReplyProto first = callAppend(division, uncommitted);
    if (!first.getServerReply().getSuccess()) {
      return first;
    }
    AppendEntriesReplyProto second = callAppend(division, request);
    if (division.getRaftConf().getLogEntryIndex() < lastMemberChange(request).orElseThrow()) {
      throw fail("it has replaced entries, and must read its members from the Raft log again");
    }
    return second.getServerReply().getSuccess() ? second : first;
  }

  /**
   * Handles a heartbeat, and acknowledges the entry that the heartbeat names. Ratis acknowledges an
   * entry only once, so a leader whose connection broke would wait until it had another entry.
   */
  private AppendEntriesReplyProto heartbeat(Division division, AppendEntriesRequestProto request)
      throws IOException {
    AppendEntriesReplyProto reply = callAppend(division, request);
    boolean isSynced =
        request.hasPreviousLog()
            && request.getPreviousLog().getIndex() <= division.getRaftLog().getFlushIndex();
    return isSynced ? acknowledge(division, request, reply) : reply;
  }

  /** Adds the match index to the reply to a heartbeat whose previous entry is synced. */
  private AppendEntriesReplyProto acknowledge(
      Division division, AppendEntriesRequestProto heartbeat, AppendEntriesReplyProto reply)
      throws IOException {
    if (!reply.getServerReply().getSuccess()) {
      return reply;
    }
    requireStored(division, heartbeat.getLeaderTerm());
    return reply.toBuilder().setMatchIndex(heartbeat.getPreviousLog().getIndex()).build();
  }

  private AppendEntriesReplyProto callAppend(Division division, AppendEntriesRequestProto request)
      throws IOException {
    requestsInProgress.incrementAndGet();
    try {
      return awaitReply(division, ratis.join().appendEntriesAsync(request));
    } finally {
      requestsInProgress.decrementAndGet();
    }
  }

  private <R> R awaitReply(Division division, CompletableFuture<R> reply) throws IOException {
    long startNanos = System.nanoTime();
    while (true) {
      try {
        return reply.get(CLOSE_POLL_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
      } catch (TimeoutException _) {
        requireInTime(division, startNanos);
      } catch (ExecutionException e) {
        throw IOUtils.toIOException(e);
      } catch (InterruptedException _) {
        throw interrupted();
      }
    }
  }

  /**
   * Waits until the whole log is synced, and returns its last entry. Only entries that this node
   * has appended as the leader can be unsynced at this point.
   */
  private @Nullable TermIndex awaitSync(Division division) throws IOException {
    RaftLog entries = division.getRaftLog();
    TermIndex last = entries.getLastEntryTermIndex();
    // A snapshot sets the flush index back to its own index, also below synced entries.
    if (last != null && !last.equals(syncedEntry)) {
      long startNanos = System.nanoTime();
      while (entries.getFlushIndex() < last.getIndex()) {
        requireInTime(division, startNanos);
        LockSupport.parkNanos(SYNC_POLL_INTERVAL.toNanos());
      }
      syncedEntry = last;
    }
    return last;
  }

  private void requireInTime(Division division, long startNanos) throws IOException {
    requireOpen();
    if (!division.getInfo().isAlive()) {
      throw new IOException(STOPPED);
    }
    if (System.nanoTime() - startNanos > timeout.toNanos()) {
      throw fail("the Raft log has not been synced within " + timeout.toMillis() + " ms");
    }
  }

  /**
   * Checks that the current term is on disk. If Ratis fails to store a term, it keeps the term in
   * memory and does not try again.
   */
  private void requireStored(Division division, long term) throws IOException {
    if (division.getRaftLog().loadMetadata().getTerm() < term) {
      throw fail("term " + term + " could not be stored");
    }
  }

  @Override
  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    Division division = divisionOf(request.getServerRequest());
    JointConsensusWorkaround.prepareVote(division, request);
    if (request.getPreVote()) {
      return ratis.join().requestVote(request);
    }
    return serially(
        division,
        request.getCandidateTerm(),
        () -> {
          RequestVoteReplyProto reply = ratis.join().requestVote(request);
          if (reply.getServerReply().getSuccess()) {
            requireStored(division, request.getCandidateTerm());
          }
          return reply;
        });
  }

  @Override
  public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
      throws IOException {
    return serially(
        divisionOf(request.getServerRequest()),
        NO_TERM,
        () -> ratis.join().startLeaderElection(request));
  }

  @Override
  public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
      throws IOException {
    Division division = divisionOf(request.getServerRequest());
    leaderCheck.check(LeaderRequestCheck.Request.of(request), division.getInfo()::getCurrentTerm);
    return serially(division, request.getLeaderTerm(), () -> receiveChunk(division, request));
  }

  private InstallSnapshotReplyProto receiveChunk(
      Division division, InstallSnapshotRequestProto request) throws IOException {
    if (!(division.getStateMachine().getStateMachineStorage()
        instanceof SnapshotChunkListener storage)) {
      return installChunk(division, request);
    }
    storage.beforeChunk(request.getSnapshotChunk());
    try {
      return installChunk(division, request);
    } catch (IOException | RuntimeException e) {
      if (request.getSnapshotChunk().getDone() && storage.isReady()) {
        throw fail("a snapshot has arrived but is not installed (" + e.getMessage() + ")");
      }
      throw e;
    }
  }

  private InstallSnapshotReplyProto installChunk(
      Division division, InstallSnapshotRequestProto request) throws IOException {
    if (request.getSnapshotChunk().getDone()) {
      var _ = awaitSync(division); // Ratis discards the writes that are still queued
      truncateConflict(division, request);
    }
    // Ratis adopts the members that a chunk names, even if it refuses the chunk.
    if (!hasNewMembers(division, request)) {
      return ratis
          .join()
          .installSnapshot(request.toBuilder().clearLastRaftConfigurationLogEntryProto().build());
    }
    InstallSnapshotReplyProto reply = ratis.join().installSnapshot(request);
    if (reply.getResult() == InstallSnapshotResult.NOT_LEADER) {
      throw fail("this node started an election while it took the members from a snapshot");
    }
    requireStored(division, request.getLeaderTerm());
    return reply;
  }

  /**
   * Truncates the log if it has another entry at the last index of the snapshot. That entry and all
   * later ones can never be committed. Ratis would keep a log that is longer than the snapshot, and
   * would use that log to decide its votes.
   */
  private void truncateConflict(Division division, InstallSnapshotRequestProto request)
      throws IOException {
    TermIndex last = TermIndex.valueOf(request.getSnapshotChunk().getTermIndex());
    TermIndex own = division.getRaftLog().getTermIndex(last.getIndex());
    if (own != null
        && !own.equals(last)
        && last.getIndex() > division.getRaftLog().getLastCommittedIndex()
        && division.getInfo().isFollower()
        && request.getLeaderTerm() >= division.getInfo().getCurrentTerm()) {
      var _ = awaitReply(division, division.getRaftLog().truncate(last.getIndex()));
    }
  }

  /**
   * Whether the chunk brings new members. Returns false if the chunk belongs to an earlier term, or
   * was overtaken by a change of members.
   */
  private static boolean hasNewMembers(Division division, InstallSnapshotRequestProto request) {
    if (request.getLeaderTerm() < division.getInfo().getCurrentTerm()) {
      return false;
    }
    long ownIndex = division.getRaftConf().getLogEntryIndex();
    long sentIndex = request.getLastRaftConfigurationLogEntryProto().getIndex();
    if (ownIndex <= sentIndex) {
      // All chunks repeat the members, and Ratis would sync them to disk each time.
      return ownIndex < sentIndex || request.getSnapshotChunk().getRequestIndex() == 0;
    }
    TermIndex ownChange = division.getRaftLog().getTermIndex(ownIndex);
    return ownIndex > division.getRaftLog().getLastCommittedIndex()
        && (ownChange == null || ownChange.getTerm() < request.getLeaderTerm());
  }

  private Division divisionOf(RaftRpcRequestProto header) throws IOException {
    requireOpen();
    if (isRefused.test(RaftPeerId.valueOf(header.getRequestorId()))) {
      throw new IOException("The calling node is too old for this node, whose log has the remedy.");
    }
    Division division = ratis.join().getDivision(ProtoUtils.toRaftGroupId(header.getRaftGroupId()));
    // Ratis would let a chunk change its term and role while it still reads them from disk.
    if (division.getInfo().getCurrentRole() == null) {
      throw new IOException("The Raft server of this node is still starting.");
    }
    return division;
  }

  private <R> R serially(Division division, long term, CheckedSupplier<R, IOException> step)
      throws IOException {
    acquireLock(timeout.dividedBy(4));
    return runAndUnlock(division, term, step);
  }

  private void acquireLock(Duration limit) throws IOException {
    try {
      if (!lock.tryLock(limit.toNanos(), TimeUnit.NANOSECONDS)) {
        throw new IOException(
            "An earlier Raft request is still being synced after %s ms. Check the disk of this node."
                .formatted(limit.toMillis()));
      }
    } catch (InterruptedException _) {
      throw interrupted();
    }
  }

  private <R> R runAndUnlock(Division division, long term, CheckedSupplier<R, IOException> step)
      throws IOException {
    requestsInProgress.incrementAndGet();
    try {
      requireOpen();
      arrivingTerm = term > division.getInfo().getCurrentTerm() ? term : NO_TERM;
      R reply = step.get();
      requireOpen();
      // Before that state, a heartbeat may start the election timer, which ignores earlier appends.
      if (division.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING) {
        settledTerm = division.getInfo().getCurrentTerm();
      }
      return reply;
    } finally {
      arrivingTerm = NO_TERM;
      requestsInProgress.decrementAndGet();
      lock.unlock();
    }
  }

  /**
   * Throws {@link IllegalStateException} if this node may be about to lead a term that it has not
   * won. Ratis counts the votes and becomes the leader in two steps, and the second step checks
   * only that the node is a candidate. In between, a request of a later term may depose the
   * candidate, and the timer may start the next election. Such a request still holds the lock at
   * the second step, because Ratis replies only after the thread of the first election has ended.
   */
  void requireElected(long term) {
    long arriving = arrivingTerm;
    if (arriving != NO_TERM && arriving <= term) {
      throw new IllegalStateException(fail("an election was won before term " + term + " began"));
    }
  }

  /** Whether the Raft server must be restarted before this node can take part again. */
  boolean needsRestart(Division division) {
    if (!hasFailed && isElectionTimerStuck(division)) {
      var _ = fail("a failed request has stopped the election timer, and the leader is silent");
    }
    return hasFailed;
  }

  /**
   * Whether the election timer is stuck. A follower starts no election while Ratis counts a request
   * as outstanding, and a failed request stays counted.
   */
  private boolean isElectionTimerStuck(Division division) {
    if (requestsInProgress.get() > 0
        || division.getInfo().getLifeCycleState() != LifeCycle.State.RUNNING
        || !division.getInfo().isFollower()) {
      return false;
    }
    FollowerInfoProto follower = division.getInfo().getRoleInfoProto().getFollowerInfo();
    return follower.getOutstandingOp() > 0
        && follower.getLeaderInfo().getLastRpcElapsedTimeMs()
            > division.properties().maxRpcTimeoutMs();
  }

  private IOException fail(String reason) {
    if (refusal == null) {
      log.warn("The Raft server of this node must restart, because {}", reason);
      refusal = "The Raft server of this node restarts, because " + reason + ".";
    }
    hasFailed = true;
    return new IOException(refusal);
  }

  private void requireOpen() throws IOException {
    String reason = refusal;
    if (reason != null) {
      throw new IOException(reason);
    }
  }

  private static IOException interrupted() {
    Thread.currentThread().interrupt();
    return new InterruptedIOException("The Raft request was interrupted.");
  }

  /** Refuses all requests from now on, and withholds the reply to the request in progress. */
  void shutdown() {
    refusal = STOPPED;
  }

  /**
   * Waits after {@link #shutdown} until no request can write a file any more. Ratis does not wait
   * for that, so a late vote could overwrite the term of the next server.
   */
  void awaitTermination() throws IOException {
    acquireLock(timeout);
    lock.unlock();
  }
}
