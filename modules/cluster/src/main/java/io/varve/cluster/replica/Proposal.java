package io.varve.cluster.replica;

import io.varve.cluster.raft.RaftEntry;
import io.varve.log.AppendCallback;
import io.varve.log.Write;
import java.util.List;
import java.util.Objects;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/**
 * Records that a leader proposes to the cluster, with the callers that wait for them. Immutable.
 */
public final class Proposal implements Message {
  private final RaftCommitLog log;
  private final RaftEntry entry;
  private final List<RaftCommitLog.Appended> waiting;
  private final @Nullable List<Write> allWrites;
  private final ByteString content;

  /** {@code allWrites} are those of all parts, if the entry has a part. */
  Proposal(
      RaftCommitLog log,
      RaftEntry entry,
      List<RaftCommitLog.Appended> waiting,
      @Nullable List<Write> allWrites) {
    this.log = log;
    this.entry = entry;
    this.waiting = waiting;
    this.allWrites = allWrites;
    this.content = UnsafeByteOperations.unsafeWrap(entry.encode());
  }

  /** The log that created the proposal. */
  public RaftCommitLog log() {
    return log;
  }

  /** Bytes that the whole records take. */
  int recordBytes() {
    return waiting.stream().mapToInt(RaftCommitLog.Appended::bytes).sum();
  }

  /** Bytes that the nodes must write: the entry, or the whole commit that it completes. */
  public int bytes() {
    return Math.max(content.size(), recordBytes());
  }

  /** Returns a number that differs from that of the proposal before it. */
  public long position() {
    return entry.records().isEmpty()
        ? -1L - Objects.requireNonNull(entry.part()).offset()
        : entry.records().getLast().revision();
  }

  @Nullable List<Write> allWrites() {
    return allWrites;
  }

  public RaftEntry entry() {
    return entry;
  }

  /** Notifies the waiting callers, in order, that the cluster has committed their records. */
  void done() {
    waiting.forEach(each -> each.done().done(each.batch().getLast().revision()));
  }

  List<AppendCallback> waiting() {
    return waiting.stream().map(RaftCommitLog.Appended::done).toList();
  }

  @Override
  public ByteString getContent() {
    return content;
  }
}
