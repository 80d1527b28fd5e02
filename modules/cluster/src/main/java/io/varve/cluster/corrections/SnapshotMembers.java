package io.varve.cluster.corrections;

import java.io.UncheckedIOException;
import java.util.Arrays;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto.LogEntryBodyCase;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;

/**
 * Finds the members that belong to a snapshot. Ratis sends the leader's newest members instead. If
 * the entry with those members is later than the snapshot, the follower discards those members at
 * its next append, and returns to the members that it knew before the snapshot.
 */
final class SnapshotMembers {
  private SnapshotMembers() {}

  /**
   * Returns the members at {@code snapshotIndex}, as an entry at or before that index. The entry
   * that introduced these members may have been trimmed from the log, but the next change of
   * members also names them.
   *
   * @param newest the last change of members in {@code log}
   */
  static LogEntryProto at(long snapshotIndex, LogEntryProto newest, RaftLog log) {
    if (newest.getIndex() <= snapshotIndex) {
      return newest;
    }
    LogEntryProto change = firstChange(log, Math.max(snapshotIndex, log.getStartIndex()), newest);
    RaftConfigurationProto members = change.getConfigurationEntry();
    if (change.getIndex() > snapshotIndex && members.getOldPeersCount() > 0) {
      members = RaftConfigurationProto.newBuilder().addAllPeers(members.getOldPeersList()).build();
    }
    // An entry without old members repeats the members, or ends a change that is committed.
    return newest.toBuilder().setIndex(snapshotIndex).setConfigurationEntry(members).build();
  }

  private static LogEntryProto firstChange(RaftLog log, long fromIndex, LogEntryProto newest) {
    long index =
        Arrays.stream(log.getEntries(fromIndex, newest.getIndex() + 1))
            .filter(header -> header.getLogEntryBodyCase() == LogEntryBodyCase.CONFIGURATIONENTRY)
            .mapToLong(LogEntryHeader::getIndex)
            .findFirst()
            .orElseThrow();
    try {
      return log.get(index);
    } catch (RaftLogIOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
