package io.varve.cluster;

import io.varve.cluster.peer.PeerRegistry;
import io.varve.cluster.raft.LocalRaftServer;
import io.varve.cluster.raft.RaftOptions;
import io.varve.cluster.raft.RaftSegment;
import io.varve.cluster.replica.ReplicatedStore;
import io.varve.model.StoreErrors;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Bounds the bytes of the Raft log, which Ratis trims only by the number of entries. Used by one
 * thread.
 */
final class RaftLogTrimmer {
  /**
   * The size beyond which the oldest segments are deleted. A follower that needs them gets a
   * snapshot.
   */
  static final long MAX_BYTES = 3L * RaftOptions.MAX_SEGMENT_BYTES;

  /**
   * The runs after which an unreachable follower loses its snapshot. A large copy can delay single
   * probes.
   */
  private static final int RUNS_UNTIL_DOWN = 15;

  /** For each follower that is unreachable, the number of runs since it last responded. */
  private final Map<RaftPeerId, Long> absences = new HashMap<>();

  private final LocalRaftServer node;
  private final PeerRegistry peers;
  private final ReplicatedStore store;

  RaftLogTrimmer(LocalRaftServer node, PeerRegistry peers, ReplicatedStore store) {
    this.node = node;
    this.peers = peers;
    this.store = store;
  }

  /**
   * Deletes the excess, unless a copy of the store needs it. May flush. Throws {@code STORAGE_IO}
   * and {@code STORE_UNAVAILABLE}.
   */
  void runOnce() {
    RaftServer.Division division = node.division();
    if (division == null || division.getInfo().getCurrentRole() == null || node.isStopped()) {
      return;
    }
    Map<RaftPeerId, Long> matchIndexes = node.matchIndexes();
    countAbsences(matchIndexes.keySet());
    long index = lastExcessIndex(division);
    if (index < 0 || index > store.position().applied().entry().getIndex()) {
      return;
    }
    if (matchIndexes.entrySet().stream()
        .allMatch(
            each ->
                each.getValue() >= index
                    || absences.getOrDefault(each.getKey(), 0L) >= RUNS_UNTIL_DOWN)) {
      store.withdrawSnapshot(); // Ratis keeps asking for one on behalf of a member that is down
    }
    if (!store.needsRaftLog() && store.position().persistUpTo(index)) {
      var _ = division.getRaftLog().purge(index);
    }
  }

  /** Returns the last index of the segments that exceed the limit, or -1. */
  private static long lastExcessIndex(RaftServer.Division division) {
    long bytes = 0;
    long index = RaftLog.INVALID_LOG_INDEX;
    try {
      for (RaftSegment segment : RaftSegment.list(division).reversed()) {
        bytes += segment.bytes();
        if (bytes > MAX_BYTES) {
          return index;
        }
        index = segment.firstIndex() - 1;
      }
      return RaftLog.INVALID_LOG_INDEX;
    } catch (IOException e) {
      throw StoreErrors.io("measure the Raft log", String.valueOf(e.getMessage()), e);
    }
  }

  private void countAbsences(Set<RaftPeerId> followers) {
    List<RaftPeerId> absent = followers.stream().filter(peers::isUnreachable).toList();
    absences.keySet().retainAll(absent);
    absent.forEach(id -> absences.merge(id, 1L, Long::sum));
  }
}
