package io.varve.cluster.consistency;

import io.varve.cluster.corrections.LeaderRequestCheck;
import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.model.ThrottledWarning;
import io.varve.cluster.peer.PeerConnection;
import io.varve.cluster.peer.PeerMethod;
import io.varve.cluster.peer.PeerRegistry;
import io.varve.cluster.proto.PeerCall;
import io.varve.cluster.raft.LocalRaftServer;
import io.varve.cluster.replica.DivergenceMarker;
import io.varve.cluster.replica.ReplicatedStore;
import io.varve.model.api.StoreException;
import io.varve.mvcc.Replica;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks that each leader of this node has everything that this node has applied. Thread-safe. */
public final class DivergenceCheck implements LeaderRequestCheck {
  /*
   * Raft guarantees that, unless a node has forgotten what it acknowledged, as after a restore of
   * its disk. Two checks find the broken guarantee:
   *
   *  - Terms never decrease along a log, so each entry that a request names can be compared with
   *    the last applied entry.
   *  - A restarted store is ahead of its last applied entry, a snapshot names no earlier entries,
   *    and a forgotten vote allows two leaders in one term. So each new leader is also asked when
   *    it committed the newest revision of this store. If the leader has pruned that time, the
   *    first revision of its term is compared, because histories can part only there.
   *
   * Reads wait for that response. Entries wait only for a moment, because the leader may need
   * their acknowledgment before it can respond.
   */

  private static final Logger log = LoggerFactory.getLogger(DivergenceCheck.class);

  /** The response of a leader that is current, and has not reached the revision. */
  private static final long ABSENT = -2;

  /** The response of a leader that must be asked again. */
  private static final long UNDECIDED = -3;

  /** The response for a time that is pruned is this value, minus the earliest possible time. */
  private static final long NOT_BEFORE = -4;

  /**
   * How long a snapshot, which destroys this store, waits for the response before it is refused.
   */
  private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration MIN_PAUSE = Duration.ofMillis(25);
  private static final Duration MAX_PAUSE = Duration.ofMillis(500);

  private final ReplicatedStore store;
  private final DivergenceMarker divergence;
  private final Duration appendTimeout;
  private final ThrottledWarning warning = new ThrottledWarning(log);

  /** Null before {@link #start}. */
  private volatile @Nullable PeerRegistry peers;

  private volatile boolean isStopped;
  private volatile boolean wasConfirmed;
  private volatile @Nullable Inquiry inquiry;

  /**
   * The question to one leader.
   *
   * @param revision the newest revision of this store at the first request of that leader
   * @param responded opens at the first response, which may be {@link #UNDECIDED}
   */
  private record Inquiry(
      RaftPeerId leader,
      long term,
      long revision,
      long startNanos,
      CountDownLatch responded,
      CountDownLatch decided) {}

  public DivergenceCheck(ReplicatedStore store, Duration electionTimeout) {
    this.store = store;
    this.divergence = store.divergence();
    this.appendTimeout = electionTimeout.dividedBy(4);
  }

  /** Provides the connections, which exist only a moment after the first request can arrive. */
  public void start(PeerRegistry connections) {
    peers = connections;
  }

  /** Notes that this node has been elected, so that its commits are those of the cluster. */
  public void confirmAsLeader() {
    wasConfirmed = true;
  }

  /** Whether any leader has confirmed this store since the start of the process. */
  public boolean wasConfirmed() {
    return wasConfirmed && !divergence.isFound();
  }

  public void stop() {
    isStopped = true;
  }

  @Override
  public void check(Request request, LongSupplier currentTerm) throws IOException {
    // Read before the term: only a leader of that term or a later term must have this entry.
    TermIndex applied = store.position().applied().entry();
    if (request.term() >= currentTerm.getAsLong()) {
      for (TermIndex named : request.entries()) {
        if (contradict(applied, named)) {
          divergence.report(
              "This node has applied Raft entry %s of term %s, but the leader has entry %s of term %s."
                  .formatted(
                      applied.getIndex(), applied.getTerm(), named.getIndex(), named.getTerm()));
        }
      }
      awaitResponse(inquiryFor(request), request.isSnapshot());
    }
    if (divergence.isFound()) {
      throw new IOException(DivergenceMarker.REFUSAL);
    }
  }

  /** Whether no log can have both entries. */
  static boolean contradict(TermIndex one, TermIndex other) {
    return (one.getTerm() < other.getTerm() && one.getIndex() >= other.getIndex())
        || (other.getTerm() < one.getTerm() && other.getIndex() >= one.getIndex());
  }

  private synchronized Inquiry inquiryFor(Request request) {
    Inquiry last = inquiry;
    if (last != null
        && (request.term() < last.term
            || (request.term() == last.term && request.leader().equals(last.leader)))) {
      return last;
    }
    var next =
        new Inquiry(
            request.leader(),
            request.term(),
            store.sessions().visible().value(),
            System.nanoTime(),
            new CountDownLatch(1),
            new CountDownLatch(1));
    inquiry = next;
    PeerMethod.BLOCKING.execute(() -> askUntilDecided(next));
    return next;
  }

  private void awaitResponse(Inquiry asked, boolean isSnapshot) throws IOException {
    try {
      if (!isSnapshot) {
        var _ = await(asked.responded, asked.startNanos + appendTimeout.toNanos());
      } else if (!await(asked.decided, System.nanoTime() + SNAPSHOT_TIMEOUT.toNanos())) {
        throw refuseSnapshot(asked);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("The Raft request was interrupted.");
    }
  }

  private synchronized IOException refuseSnapshot(Inquiry asked) {
    String reason =
        "This node refuses a snapshot, because no member has confirmed that the cluster has its revision %s. Check that this node reaches the other members. If all of them were replaced while it was away, add it again with an empty data directory."
            .formatted(asked.revision);
    warning.log(reason);
    return new IOException(reason);
  }

  /** Returns whether the last leader has confirmed this store before the deadline. */
  boolean awaitConfirmed(long deadlineNanos) throws InterruptedException {
    Inquiry last = inquiry;
    return (last == null || await(last.decided, deadlineNanos)) && !divergence.isFound();
  }

  private static boolean await(CountDownLatch event, long deadlineNanos)
      throws InterruptedException {
    return event.await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
  }

  private void askUntilDecided(Inquiry asked) {
    while (asked.equals(inquiry) && !isStopped) {
      try {
        if (asked.revision == 0
            || store.quarantine().isActive()
            || divergence.isFound()
            || ask(asked)) {
          wasConfirmed = true;
          asked.decided.countDown();
          break;
        }
      } catch (CompletionException | StoreException e) {
        log.debug("Cannot compare revision {} with the leader yet", asked.revision, e);
      }
      LockSupport.parkNanos(
          Math.clamp(
              (System.nanoTime() - asked.startNanos) / 10,
              MIN_PAUSE.toNanos(),
              MAX_PAUSE.toNanos()));
    }
    asked.responded.countDown();
  }

  /** Returns whether the leader has decided. */
  private boolean ask(Inquiry asked) {
    PeerRegistry connections = peers;
    RaftPeerId source = connections == null ? null : source(connections, asked.leader);
    if (connections == null || source == null) {
      return false;
    }
    long response = connections.call(source, PeerCall.COMMIT_TIME, asked.revision).join();
    if (response == ABSENT) {
      divergence.report(
          "This node has revision %s, but the leader %s has not reached that revision."
              .formatted(asked.revision, Member.idOf(source)));
    } else if (response > 0) {
      divergence.compare(asked.revision, replica().timeMsOf(asked.revision), response);
    } else if (response < NOT_BEFORE) {
      divergence.compareWithEarliest(
          asked.revision, replica().timeMsOf(asked.revision), NOT_BEFORE - response);
      response = compareTermStart(connections, source, asked.revision);
    }
    asked.responded.countDown();
    return response != UNDECIDED;
  }

  /**
   * Compares the commit that began the term of {@code revision} in the cluster, and returns the
   * response about that commit. Unlike the earliest possible time, this comparison does not rely on
   * the clocks being right.
   */
  private long compareTermStart(PeerRegistry connections, RaftPeerId source, long revision) {
    long start = connections.call(source, PeerCall.TERM_START, revision).join();
    if (start == 0) {
      return NOT_BEFORE;
    }
    long response = connections.call(source, PeerCall.COMMIT_TIME, start).join();
    divergence.compare(start, exactTimeMsOf(start), response);
    return response;
  }

  /**
   * Returns the leader, or a follower if the leader has joined or moved while this node was away.
   */
  private static @Nullable RaftPeerId source(PeerRegistry connections, RaftPeerId leader) {
    PeerConnection known = connections.get(leader);
    if (known != null && known.isReachable()) {
      return leader;
    }
    return connections.handshakes().stream()
        .filter(other -> other.state() == MemberState.FOLLOWER)
        .map(Handshake::peerId)
        .filter(id -> connections.get(id) != null)
        .findAny()
        .orElse(null);
  }

  /** Responds to {@link PeerCall#COMMIT_TIME}. May wait for the other nodes. */
  public long commitTime(long revision, LocalRaftServer node, ReadBarrier reads) {
    try {
      RaftServer.Division division = node.division();
      if (division == null || !(division.getInfo().isLeader() || reads.await())) {
        return UNDECIDED; // this node may be the one that has diverged
      }
      boolean isCurrent = replica().applied().value() < revision && reads.awaitAsLeader();
      Replica replica = replica(); // the store may have been opened again
      if (replica.applied().value() >= revision) {
        long timeMs = exactTimeMsOf(revision);
        return timeMs > 0
            ? timeMs
            : NOT_BEFORE - store.position().termStarts().earliestTimeMsOf(revision);
      }
      return isCurrent && store.isLeading() ? ABSENT : UNDECIDED;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return UNDECIDED;
    } catch (StoreException e) {
      log.debug("The store is not open at the moment", e);
      return UNDECIDED;
    }
  }

  /** Returns the commit time of a revision of this store, or 0 if prune has removed that time. */
  private long exactTimeMsOf(long revision) {
    long timeMs = replica().timeMsOf(revision);
    return timeMs > 0 ? timeMs : store.position().termStarts().timeMsOf(revision);
  }

  private Replica replica() {
    store.quarantine().requireTrusted();
    return store.sessions().store().replica();
  }
}
