package io.varve.cluster.corrections;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;

/** Examines each request of a leader before the request can change the log or the store. */
@FunctionalInterface
public interface LeaderRequestCheck {
  /**
   * An append, a heartbeat or a chunk of a snapshot.
   *
   * @param term the term of the leader, which may be over
   * @param entries the positions in the leader's log that the request names
   */
  record Request(RaftPeerId leader, long term, List<TermIndex> entries, boolean isSnapshot) {
    static Request of(AppendEntriesRequestProto append) {
      List<TermIndex> entries = new ArrayList<>();
      if (append.hasPreviousLog()) {
        entries.add(TermIndex.valueOf(append.getPreviousLog()));
      }
      append.getEntriesList().forEach(entry -> entries.add(TermIndex.valueOf(entry)));
      RaftPeerId leader = RaftPeerId.valueOf(append.getServerRequest().getRequestorId());
      return new Request(leader, append.getLeaderTerm(), entries, false);
    }

    static Request of(InstallSnapshotRequestProto chunk) {
      TermIndex last = TermIndex.valueOf(chunk.getSnapshotChunk().getTermIndex());
      RaftPeerId leader = RaftPeerId.valueOf(chunk.getServerRequest().getRequestorId());
      return new Request(leader, chunk.getLeaderTerm(), List.of(last), true);
    }
  }

  /** Throws to refuse the request. Called by several threads, without a lock; may block. */
  void check(Request request, LongSupplier currentTerm) throws IOException;
}
