package io.varve.cluster;

import io.varve.cluster.model.Member;
import io.varve.cluster.peer.PeerCall;
import io.varve.cluster.peer.PeerConnection;
import io.varve.cluster.peer.PeerRegistry;
import io.varve.cluster.raft.LocalRaftServer;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.FollowerInfoProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election when the leader has been silent for one election timeout, or at once when its
 * port refuses connections. The timer of Ratis, which takes up to four timeouts, covers all other
 * cases. Thread-safe.
 */
final class ElectionTimer implements AutoCloseable {
  /*
   * Ratis can be told to start an election only without a pre-vote, so this class holds its own
   * pre-vote (Ongaro's dissertation, 9.6): a majority must have lost the leader, each node by its
   * own observation. Only the node with the highest rank then stands, so the vote is not split.
   *
   * A wrong suspicion costs an election, but never safety. The election is Raft's, and the read
   * lease does not rely on the election timeout; see LeaseExpiryWait.
   */

  private static final Logger log = LoggerFactory.getLogger(ElectionTimer.class);

  /**
   * The response of a node that leads the term. A node that has lost its leader responds with its
   * rank, and any other node with {@link PeerCall#NONE}.
   */
  private static final long LEADING = -2;

  private static final Duration RETRY_PAUSE = Duration.ofMillis(25);

  /** How long the last requests of a leader may still be handled after its process has ended. */
  private static final Duration DRAIN_TIME = Duration.ofMillis(100);

  private final LocalRaftServer node;
  private final PeerRegistry peers;
  private final BooleanSupplier couldLead;
  private final Duration timeout;

  /** How long a node has to respond. A heartbeat is due after twice that time. */
  private final Duration responseTimeout;

  private final Thread thread =
      Thread.ofPlatform().name("varve-election-timer").daemon().unstarted(this::run);

  /** The term whose leader has not responded to the last question of this node. */
  private volatile long unansweredTerm = PeerCall.NONE;

  private volatile boolean isClosed;

  /** The last question to the leader. Used by the thread of the timer. */
  private CompletableFuture<Long> question = CompletableFuture.completedFuture(PeerCall.NONE);

  /** The leader of this follower, and how long ago it sent its last request. */
  private record Leader(RaftPeerId id, long term, Duration silence) {}

  /** A node that has lost the leader. A longer log has a higher rank. */
  record Voter(String id, long rank) {
    private static final Comparator<Voter> ORDER =
        Comparator.comparingLong(Voter::rank).thenComparing(Voter::id);
  }

  /** Creates a timer. {@code couldLead} tells whether this node would serve if it were elected. */
  ElectionTimer(
      LocalRaftServer node, PeerRegistry peers, BooleanSupplier couldLead, Duration timeout) {
    this.node = node;
    this.peers = peers;
    this.couldLead = couldLead;
    this.timeout = timeout;
    this.responseTimeout = timeout.dividedBy(4);
  }

  void start() {
    peers.onRefusal(() -> LockSupport.unpark(thread));
    thread.start();
  }

  private void run() {
    while (!isClosed) {
      Duration pause = responseTimeout;
      try {
        pause = check();
      } catch (RuntimeException e) {
        log.debug("The leader cannot be checked while the Raft server starts or stops", e);
      }
      LockSupport.parkNanos(pause.toNanos());
    }
  }

  /** Starts an election if it is due. Returns the time until the next check. */
  private Duration check() {
    Leader leader = leader();
    if (leader == null) {
      return responseTimeout;
    }
    Duration untilQuestion = timeout.minus(responseTimeout).minus(leader.silence);
    if (untilQuestion.isPositive() && !isRefusing(leader)) {
      unansweredTerm = PeerCall.NONE;
      return untilQuestion;
    }
    // The heartbeats may be stuck behind a large entry, or this process may have been paused.
    if (stillLeads(leader)) {
      unansweredTerm = PeerCall.NONE;
      return responseTimeout;
    }
    unansweredTerm = leader.term;
    if (isLost(leader.term)
        && node.mayCampaign()
        && winsPreVote(leader)
        && isLost(leader.term)
        && node.campaign(leader.term) != PeerCall.NONE) {
      log.info(
          "Starting an election, because a majority has lost the leader {} of term {}: {}",
          Member.idOf(leader.id),
          leader.term,
          leader.silence.compareTo(timeout) < 0 && isRefusing(leader)
              ? "its port refuses connections"
              : "it is silent");
    }
    return RETRY_PAUSE;
  }

  /** Asks the leader. Waits only for the first question, but a late response counts too. */
  private boolean stillLeads(Leader leader) {
    boolean isFirst = unansweredTerm != leader.term;
    if (isFirst || (question.isDone() && question.join() != LEADING)) {
      question = ask(leader.id, leader.term);
    }
    return (isFirst ? inTime(question).join() : question.getNow(PeerCall.NONE)) == LEADING;
  }

  private @Nullable Leader leader() {
    RaftServer.Division division = node.division();
    if (division == null || !division.getInfo().isFollower() || node.isStopped()) {
      return null;
    }
    long term = division.getInfo().getCurrentTerm();
    RaftPeerId id = division.getInfo().getLeaderId();
    FollowerInfoProto follower = division.getInfo().getRoleInfoProto().getFollowerInfo();
    long silentMs =
        follower.getOutstandingOp() > 0 ? 0 : follower.getLeaderInfo().getLastRpcElapsedTimeMs();
    return id == null ? null : new Leader(id, term, Duration.ofMillis(silentMs));
  }

  /**
   * Whether the port of the leader refuses connections, and no request has come since it began to
   * refuse.
   */
  private boolean isRefusing(Leader leader) {
    PeerConnection connection = peers.get(leader.id);
    Duration refusing = connection == null ? null : connection.refusingFor();
    return refusing != null && leader.silence.plus(DRAIN_TIME).compareTo(refusing) >= 0;
  }

  private boolean isLost(long term) {
    Leader leader = leader();
    return leader != null
        && leader.term == term
        && unansweredTerm == term
        && leader.silence.compareTo(isRefusing(leader) ? RETRY_PAUSE : timeout) >= 0;
  }

  private boolean winsPreVote(Leader leader) {
    List<RaftPeerId> members = node.members().stream().map(RaftPeer::getId).toList();
    List<CompletableFuture<Voter>> responses =
        members.stream()
            .filter(id -> !id.equals(node.id()) && !id.equals(leader.id))
            .map(
                id ->
                    inTime(ask(id, leader.term)).thenApply(rank -> new Voter(id.toString(), rank)))
            .toList();
    List<Voter> others = responses.stream().map(CompletableFuture::join).toList();
    return wins(new Voter(node.id().toString(), preVote(leader.term)), others, members.size());
  }

  /**
   * Whether a majority of {@code size} members has lost the leader, and {@code self} ranks highest.
   */
  static boolean wins(Voter self, List<Voter> others, int size) {
    long votes = 1 + others.stream().filter(other -> other.rank >= 0).count();
    return self.rank > 0
        && votes > size / 2
        && others.stream().allMatch(other -> Voter.ORDER.compare(self, other) > 0);
  }

  private CompletableFuture<Long> ask(RaftPeerId id, long term) {
    return peers.call(id, PeerCall.PRE_VOTE, term).exceptionally(_ -> PeerCall.NONE);
  }

  private CompletableFuture<Long> inTime(CompletableFuture<Long> response) {
    return response
        .copy()
        .completeOnTimeout(PeerCall.NONE, responseTimeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Responds to {@link PeerCall#PRE_VOTE}. May wait for the lock of the Raft log. */
  long preVote(long term) {
    RaftServer.Division division = node.division();
    if (division == null || division.getInfo().getCurrentTerm() != term) {
      return PeerCall.NONE;
    }
    if (division.getInfo().isLeader()) {
      return LEADING;
    }
    boolean isLost = isLost(term);
    if (!isLost && division.getInfo().getLeaderId() != null) {
      return PeerCall.NONE;
    }
    // Only logs that end in the same term can be compared by their length.
    TermIndex last = division.getRaftLog().getLastEntryTermIndex();
    return last == null || last.getTerm() != term
        ? 0
        : 2 * last.getIndex() + (isLost && couldLead.getAsBoolean() ? 1 : 0);
  }

  @Override
  public void close() {
    isClosed = true;
    LockSupport.unpark(thread);
  }
}
