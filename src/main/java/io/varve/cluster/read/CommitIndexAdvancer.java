package io.varve.cluster.read;

import io.varve.cluster.peer.PeerCall;
import io.varve.cluster.peer.PeerRegistry;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the commit index of a follower to a read index, if no message of the leader does so.
 * Thread-safe.
 */
final class CommitIndexAdvancer {
  /*
   * Ratis 3.3.0 sends one heartbeat for a commit index, and a follower that has not synced the
   * entry by then ignores it. In a quiet cluster, a read would wait for the next regular heartbeat.
   *
   * The entry that this log has at a committed index may be one that a later leader has replaced.
   * So the leader is asked for its term, which is at least the one in which it gave the read index.
   * The leader of that term has every entry up to the read index. So if an entry here has that
   * term, it is the committed one, and so are all before it (Log Matching).
   */
  private static final Logger log = LoggerFactory.getLogger(CommitIndexAdvancer.class);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final PeerRegistry peers;

  /** Follows one index at a time; of those that wait, only the newest is retained. */
  private final Executor executor =
      new ThreadPoolExecutor(
          0,
          1,
          TIMEOUT.toNanos(),
          TimeUnit.NANOSECONDS,
          new ArrayBlockingQueue<>(1),
          Thread.ofVirtual().name("varve-follower-commit").factory(),
          new ThreadPoolExecutor.DiscardOldestPolicy());

  CommitIndexAdvancer(PeerRegistry peers) {
    this.peers = peers;
  }

  /** Advances the commit index to a read index that {@code leader} has given. Returns at once. */
  void raiseLater(RaftLog raftLog, RaftPeerId leader, long index) {
    if (raftLog.getLastCommittedIndex() < index) {
      executor.execute(() -> raise(raftLog, leader, index));
    }
  }

  private void raise(RaftLog raftLog, RaftPeerId leader, long index) {
    long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
    try {
      do {
        Thread.sleep(POLL_INTERVAL);
      } while (raftLog.getFlushIndex() < index && deadlineNanos - System.nanoTime() > 0);
      if (raftLog.getLastCommittedIndex() < index && raftLog.getFlushIndex() >= index) {
        long term =
            peers.call(leader, PeerCall.TERM, 0).get(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        // By the rule of a leader, which commits only an entry of the given term.
        var _ = raftLog.updateCommitIndex(index, term, true);
      }
    } catch (ExecutionException | TimeoutException | RuntimeException e) {
      log.debug("The commit index stays below {} until the next heartbeat", index, e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
