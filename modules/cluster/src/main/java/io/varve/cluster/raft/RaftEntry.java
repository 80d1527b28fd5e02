package io.varve.cluster.raft;

import io.varve.log.LogRecord;
import io.varve.log.codec.RecordListCodec;
import io.varve.model.StoreErrors;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * The content of an entry in the Raft log: records that were ordered by one leader.
 *
 * <pre>
 * | kind 01, 1 byte | term of the leader, 8 | records, as in a file of the log |
 * | kind 00 | any number of zeros |
 * | kind 02 | the on-disk format that the stores have from here on, 4 |
 * </pre>
 *
 * @param term the term in which the leader ordered them. An entry that was logged in another term
 *     comes from a leader that had been replaced by then, and is ignored
 * @param records one or more, each naming the previous record
 */
public record RaftEntry(long term, List<LogRecord> records) {
  /** The bytes before the records: kind and term. */
  public static final int HEAD_BYTES = 1 + Long.BYTES;

  private static final byte KIND_RECORDS = 1;
  private static final byte KIND_FORMAT = 2;

  /** Returns an entry of this many zero bytes, which only fills a segment of the Raft log. */
  public static Message padding(int bytes) {
    return Message.valueOf(ByteString.copyFrom(new byte[bytes]));
  }

  /** Returns an entry that raises the on-disk format of each store. */
  public static Message format(int version) {
    return Message.valueOf(
        ByteString.copyFrom(
            ByteBuffer.allocate(1 + Integer.BYTES).put(KIND_FORMAT).putInt(version).flip()));
  }

  /** Returns the version in the bytes of {@link #format}, and 0 for any other entry. */
  public static int formatIn(ByteString entry) {
    return entry.size() == 1 + Integer.BYTES && entry.byteAt(0) == KIND_FORMAT
        ? entry.substring(1).asReadOnlyByteBuffer().getInt()
        : 0;
  }

  /**
   * Whether the bytes are for {@link #decode}, unlike those of {@link #padding} and {@link
   * #format}.
   */
  public static boolean hasRecords(ByteString entry) {
    return !entry.isEmpty() && entry.byteAt(0) != 0 && formatIn(entry) == 0;
  }

  /** Returns the records of a logged entry; none if it has another kind or is ignored. */
  public static List<LogRecord> recordsOf(LogEntryProto logged) {
    ByteString content = logged.getStateMachineLogEntry().getLogData();
    if (!hasRecords(content)) {
      return List.of();
    }
    RaftEntry entry = decode(content.asReadOnlyByteBuffer());
    return entry.term == logged.getTerm() ? entry.records : List.of();
  }

  /** Returns the bytes of this entry. */
  public ByteBuffer encode() {
    ByteBuffer bytes = ByteBuffer.allocate(HEAD_BYTES + RecordListCodec.size(records));
    bytes.put(KIND_RECORDS).putLong(term);
    RecordListCodec.write(bytes, records);
    return bytes.flip();
  }

  /** Decodes an entry. Throws {@code STORAGE_CORRUPTED} if {@code bytes} are not a valid entry. */
  public static RaftEntry decode(ByteBuffer bytes) {
    ByteBuffer entry = bytes.duplicate();
    if (entry.remaining() < HEAD_BYTES || entry.get() != KIND_RECORDS) {
      throw StoreErrors.corrupted(
          "an entry of the Raft log has a kind that this version of Varve does not know.", null);
    }
    long term = entry.getLong();
    return new RaftEntry(term, RecordListCodec.read(entry));
  }
}
