package io.varve.cluster.replica;

import io.varve.cluster.raft.RaftEntry;
import io.varve.log.AppendCallback;
import io.varve.log.LogRecord;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Records that a leader proposes to the cluster, with the callers that wait for them. Immutable.
 */
public final class Proposal implements Message {
  private final RaftCommitLog log;
  private final RaftEntry entry;
  private final List<RaftCommitLog.Appended> waiting;
  private final ByteString content;

  Proposal(RaftCommitLog log, long term, List<RaftCommitLog.Appended> waiting) {
    List<LogRecord> records = new ArrayList<>();
    waiting.forEach(each -> records.addAll(each.batch()));
    this.log = log;
    this.entry = new RaftEntry(term, records);
    this.waiting = waiting;
    this.content = UnsafeByteOperations.unsafeWrap(entry.encode());
  }

  /** The log that created the proposal. */
  public RaftCommitLog log() {
    return log;
  }

  /** Bytes that the records take. */
  public int recordBytes() {
    return content.size() - RaftEntry.HEAD_BYTES;
  }

  public RaftEntry entry() {
    return entry;
  }

  /** Notifies the waiting callers, in order, that the cluster has committed their records. */
  void done() {
    waiting.forEach(each -> each.done().done(each.batch().getLast().revision()));
  }

  void failed(Throwable cause) {
    waiting().forEach(each -> each.failed(cause));
  }

  List<AppendCallback> waiting() {
    return waiting.stream().map(RaftCommitLog.Appended::done).toList();
  }

  @Override
  public ByteString getContent() {
    return content;
  }
}
