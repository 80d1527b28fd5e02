package io.varve.cluster;

import io.varve.cluster.LeaderStallDetector.Pending;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.peer.PeerRegistry;
import io.varve.cluster.raft.LocalRaftServer;
import io.varve.cluster.raft.RaftEntry;
import java.time.Duration;
import org.apache.ratis.protocol.RaftClientRequest;
import org.jspecify.annotations.Nullable;

/**
 * Recovers from a lost acknowledgment: makes followers acknowledge their entries again. Used by one
 * thread, which it never blocks.
 */
final class FollowerAckRefresher {
  /*
   * Ratis 3.3.0 learns what a follower has only from the response to an entry, not from heartbeats.
   * If a connection breaks after the entry has arrived, it waits for the response to the next one.
   * But the store proposes the next entry only when this one is committed.
   */

  /** The time for the size of an entry is added: heartbeats would wait behind a second one. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final LocalRaftServer node;
  private final PeerRegistry peers;
  private final LeaderTransfer transfer;
  private final LeaderStallDetector detector;

  FollowerAckRefresher(
      LocalRaftServer node, PeerRegistry peers, LeaderTransfer transfer, Duration checkPeriod) {
    this.node = node;
    this.peers = peers;
    this.transfer = transfer;
    this.detector = new LeaderStallDetector(checkPeriod);
  }

  /**
   * To be called once in each check period.
   *
   * @param pending what this leader needs its followers for, or null
   * @param takesEntries false if this leader has not committed the first entry of its term
   */
  void check(@Nullable Pending pending, boolean takesEntries) {
    // Ratis notices that it has lost its majority only while no entries are appended.
    if (detector.isStalled(pending, TIMEOUT) && transfer.hasResponsiveMajority()) {
      var _ = detector.isStalled(null, TIMEOUT); // counts anew
      if (takesEntries) {
        Thread.ofVirtual().name("varve-resend").start(this::append);
      } else {
        stepDown();
      }
    }
  }

  private void append() {
    var _ = node.submit(RaftClientRequest.writeRequestType(), RaftEntry.BARRIER);
  }

  /** The next term begins with a new entry. That would not help followers that are behind. */
  private void stepDown() {
    long followers =
        peers.handshakes().stream()
            .filter(handshake -> handshake.state() == MemberState.FOLLOWER)
            .count();
    if (followers >= node.members().size() / 2) {
      transfer.stepDownWithoutSuccessor();
    }
  }
}
