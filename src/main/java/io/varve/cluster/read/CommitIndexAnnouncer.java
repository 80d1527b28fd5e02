package io.varve.cluster.read;

import io.varve.cluster.peer.PeerCall;
import io.varve.cluster.raft.LocalRaftServer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the followers of this leader that an entry is committed, so that they apply it. Ratis tells
 * them only with the next entry or heartbeat, and their watchers would wait for that. Thread-safe.
 */
final class CommitIndexAnnouncer {
  private static final Logger log = LoggerFactory.getLogger(CommitIndexAnnouncer.class);

  /** In a busy cluster the next entry follows within this time, and nothing is sent. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

  /** Ratis announces an index once, and a follower that has not synced the entry ignores that. */
  private static final long MAX_WAIT_NANOS = Duration.ofMillis(50).toNanos();

  /** A follower that is further behind is probably down, and the others do not wait for it. */
  private static final int MAX_LAG_ENTRIES = 8;

  private final LocalRaftServer node;
  private final AtomicLong announcedIndex = new AtomicLong(PeerCall.NONE);

  /** Follows one index at a time; of those that wait, only the newest is retained. */
  private final Executor executor =
      new ThreadPoolExecutor(
          0,
          1,
          1,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(1),
          Thread.ofVirtual().name("varve-commit-announcer").factory(),
          new ThreadPoolExecutor.DiscardOldestPolicy());

  CommitIndexAnnouncer(LocalRaftServer node) {
    this.node = node;
  }

  /** Announces a committed index, unless that was done. Returns at once. */
  void announce(long index) {
    if (announcedIndex.getAndAccumulate(index, Math::max) < index) {
      node.announceCommitIndex();
    }
  }

  /** Announces a committed index in a moment, unless another entry follows. Returns at once. */
  void announceIfLast(long index) {
    executor.execute(() -> awaitFollowersAndAnnounce(index));
  }

  private void awaitFollowersAndAnnounce(long index) {
    long startedNanos = System.nanoTime();
    try {
      long[] matched;
      do {
        Thread.sleep(POLL_INTERVAL);
        matched = matchIndexesIfLast(index);
      } while (Arrays.stream(matched).anyMatch(its -> its < index && its >= index - MAX_LAG_ENTRIES)
          && System.nanoTime() - startedNanos < MAX_WAIT_NANOS);
      if (matched.length > 0) {
        announce(index);
      }
    } catch (RuntimeException e) {
      log.debug("Commit index {} is not announced; the Raft server may be closed", index, e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns those of the followers; none if this node no longer leads, or has a later entry. */
  private long[] matchIndexesIfLast(long index) {
    RaftServer.Division division = node.division();
    if (division == null || division.getRaftLog().getNextIndex() > index + 1) {
      return new long[0];
    }
    return Objects.requireNonNullElse(division.getInfo().getFollowerMatchIndices(), new long[0]);
  }
}
