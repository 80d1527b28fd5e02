package io.varve.cluster.replica;

import io.varve.mvcc.Replica;
import java.nio.ByteBuffer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * A position in the Raft log, and the revision of a store that has applied everything up to it.
 *
 * @param revision the newest revision of such a store
 */
public record AppliedIndex(TermIndex entry, long revision) {
  static final int ROW_BYTES = 3 * Long.BYTES;

  /** Before the first entry. */
  public static final AppliedIndex START = new AppliedIndex(TermIndex.valueOf(0, -1), 0);

  /** Returns the position of a store at its last flush, or a slightly earlier position. */
  static AppliedIndex of(Replica replica) {
    byte @Nullable [] row = replica.position();
    return row == null ? START : read(ByteBuffer.wrap(row));
  }

  /** Decodes a row that {@link #toRow} wrote. */
  static AppliedIndex read(ByteBuffer fields) {
    return new AppliedIndex(
        TermIndex.valueOf(fields.getLong(), fields.getLong()), fields.getLong());
  }

  byte[] toRow() {
    return ByteBuffer.allocate(ROW_BYTES)
        .putLong(entry.getTerm())
        .putLong(entry.getIndex())
        .putLong(revision)
        .array();
  }
}
