package io.varve.log.codec;

import io.varve.log.Commit;
import io.varve.log.LogRecord;
import io.varve.log.SortedWrites;
import io.varve.log.Write;
import io.varve.model.IdempotencyRecord;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.StoreErrors;
import io.varve.model.Value;
import io.varve.model.history.Attribution;
import io.varve.model.history.Provenance;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of log records, one of them for each revision. Integers are big-endian; "varint" is
 * {@link Varints}.
 *
 * <pre>
 * every record:
 *        | kind, 1 byte | time in ms since 1970, 8 bytes | revision - previous revision, varint | rest |
 * kind 01, a commit:
 *        | transaction id | label | records of IdempotencyRecordCodec: each length (varint), bytes; empty if none |
 *        | number of operations, varint |
 *        | each operation: key length (varint), key, row length (varint), row of VersionValueCodec |
 * kind 05, a commit that deletes ranges: as 01, and before the number of operations:
 *        | number of ranges, varint; 1 or more |
 *        | each range: start length (varint), start, end length (varint), end; length 0 for no bound |
 * kinds 0B and 0C, a commit with an attribution: as 01 and 05, and before the transaction id:
 *        | author length (varint), UTF-8 | message length (varint), UTF-8 |; at most one length is 0
 * kinds 11, 15, 1B and 1C, a commit that changes locks or queues: as the kind without 10, and then:
 *        | number of rows, varint | each row: as an operation |
 * kinds 02 to 04, and 06 to 09: see {@link MetadataRecordCodec}
 * </pre>
 *
 * <p>The distance to the previous record lets a replay detect a missing record.
 */
public final class LogRecordCodec {
  private static final int KIND_COMMIT = 1;
  private static final int KIND_RANGE_COMMIT = 5;
  private static final int KIND_ATTRIBUTED_COMMIT = 0x0B;
  private static final int KIND_ATTRIBUTED_RANGE_COMMIT = 0x0C;
  private static final int COORDINATION_FLAG = 0x10;
  private static final int LAST_KIND = 9;
  private static final int HEAD_BYTES = 1 + Long.BYTES;
  private static final byte[] EMPTY = {};

  private LogRecordCodec() {}

  /** Bytes that {@link #write} takes. */
  public static int size(LogRecord logged) {
    int head = HEAD_BYTES + Varints.size(logged.revision() - logged.previous());
    return head
        + (logged instanceof Commit commit
            ? commitSize(commit)
            : MetadataRecordCodec.encode(logged).length);
  }

  /** Writes a record at the position of {@code target}. */
  static void write(ByteBuffer target, LogRecord logged) {
    writeHead(target, logged);
    if (logged instanceof Commit commit) {
      writeOperations(target, commit.writes());
      writeTail(target, commit);
    }
  }

  /** Writes all of a record that precedes the first operation of a commit. */
  static void writeHead(ByteBuffer target, LogRecord logged) {
    target.put((byte) kind(logged)).putLong(logged.timeMs());
    Varints.put(target, logged.revision() - logged.previous());
    if (logged instanceof Commit commit) {
      writeCommit(target, commit);
    } else {
      target.put(MetadataRecordCodec.encode(logged));
    }
  }

  private static int kind(LogRecord logged) {
    if (logged instanceof Commit commit) {
      boolean hasRanges = !commit.deletedRanges().isEmpty();
      int flag = commit.coordinationRows().isEmpty() ? 0 : COORDINATION_FLAG;
      if (commit.attribution() == null) {
        return flag | (hasRanges ? KIND_RANGE_COMMIT : KIND_COMMIT);
      }
      return flag | (hasRanges ? KIND_ATTRIBUTED_RANGE_COMMIT : KIND_ATTRIBUTED_COMMIT);
    }
    return MetadataRecordCodec.kind(logged);
  }

  private static int commitSize(Commit commit) {
    Provenance provenance = commit.provenance();
    int size =
        sized(utf8(provenance.transactionId()).length) + sized(utf8(provenance.label()).length);
    Attribution attribution = commit.attribution();
    if (attribution != null) {
      size += sized(utf8(attribution.author()).length) + sized(utf8(attribution.message()).length);
    }
    size +=
        sized(IdempotencyRecordCodec.size(commit.idempotencyRecords()))
            + operationsSize(commit.writes());
    if (!commit.deletedRanges().isEmpty()) {
      size += Varints.size(commit.deletedRanges().size());
      for (KeyRange range : commit.deletedRanges()) {
        size += sized(bound(range.start()).length) + sized(bound(range.end()).length);
      }
    }
    return size
        + (commit.coordinationRows().isEmpty() ? 0 : operationsSize(commit.coordinationRows()));
  }

  /** Bytes that a list of writes takes in a record. */
  public static int operationsSize(List<Write> writes) {
    int size = Varints.size(writes.size());
    if (writes instanceof SortedWrites run) {
      return size + run.summary().encodedBytes();
    }
    for (int i = 0; i < writes.size(); i++) {
      Write write = writes.get(i);
      size += operationSize(write.key(), write.value());
    }
    return size;
  }

  /** Bytes that one write takes in a record. */
  public static int operationSize(Key key, @Nullable Value value) {
    return sized(key.length()) + sized(VersionValueCodec.size(value));
  }

  private static void writeCommit(ByteBuffer target, Commit commit) {
    Attribution attribution = commit.attribution();
    if (attribution != null) {
      putSized(target, utf8(attribution.author()));
      putSized(target, utf8(attribution.message()));
    }
    putSized(target, utf8(commit.provenance().transactionId()));
    putSized(target, utf8(commit.provenance().label()));
    Varints.put(target, IdempotencyRecordCodec.size(commit.idempotencyRecords()));
    IdempotencyRecordCodec.write(target, commit.idempotencyRecords());
    if (!commit.deletedRanges().isEmpty()) {
      Varints.put(target, commit.deletedRanges().size());
      for (KeyRange range : commit.deletedRanges()) {
        putSized(target, bound(range.start()));
        putSized(target, bound(range.end()));
      }
    }
    Varints.put(target, commit.writes().size());
  }

  /** Writes all of a commit that follows its last operation. */
  static void writeTail(ByteBuffer target, Commit commit) {
    if (!commit.coordinationRows().isEmpty()) {
      Varints.put(target, commit.coordinationRows().size());
      writeOperations(target, commit.coordinationRows());
    }
  }

  private static void writeOperations(ByteBuffer target, List<Write> writes) {
    if (writes instanceof PackedWrites run) {
      run.forEachBlock((block, _) -> target.put(block));
    } else {
      writes.forEach(write -> writeOperation(target, write.key(), write.value()));
    }
  }

  static void writeOperation(ByteBuffer target, Key key, @Nullable Value value) {
    putSized(target, key.array());
    Varints.put(target, VersionValueCodec.size(value));
    VersionValueCodec.write(target, value);
  }

  /**
   * Decodes the log record that fills {@code record}. Throws {@code STORAGE_CORRUPTED} if the bytes
   * are not a valid record.
   */
  public static LogRecord read(long revision, ByteBuffer record) {
    try {
      Head head = head(revision, record);
      LogRecord logged =
          head.isCommit() ? readCommit(head, record) : MetadataRecordCodec.read(head, record);
      if (record.hasRemaining()) {
        throw corrupted(revision, "has bytes past its end", null);
      }
      return logged;
    } catch (BufferUnderflowException e) {
      throw corrupted(revision, "is truncated", e);
    }
  }

  /** The fields with which every record begins. */
  public record Head(int kind, long revision, long previous, long timeMs) {
    public boolean isCommit() {
      return isCommitKind(kind);
    }
  }

  private static boolean isCommitKind(int flagged) {
    int kind = flagged & ~COORDINATION_FLAG;
    return kind == KIND_COMMIT || kind == KIND_RANGE_COMMIT || isAttributed(kind);
  }

  static boolean isAttributed(int flagged) {
    int kind = flagged & ~COORDINATION_FLAG;
    return kind == KIND_ATTRIBUTED_COMMIT || kind == KIND_ATTRIBUTED_RANGE_COMMIT;
  }

  static boolean deletesRanges(int flagged) {
    int kind = flagged & ~COORDINATION_FLAG;
    return kind == KIND_RANGE_COMMIT || kind == KIND_ATTRIBUTED_RANGE_COMMIT;
  }

  /**
   * Reads the head at the position of {@code record}. Throws {@code STORAGE_CORRUPTED} or {@link
   * BufferUnderflowException} if the bytes are not a valid head.
   */
  static Head head(long revision, ByteBuffer record) {
    int kind = record.get();
    if ((kind < KIND_COMMIT || kind > LAST_KIND) && !isCommitKind(kind)) {
      throw corrupted(revision, "has unknown kind " + kind, null);
    }
    long timeMs = record.getLong();
    long distance = Varints.get(record);
    if (distance < 1 || distance > revision) {
      throw corrupted(
          revision, "has the invalid distance " + distance + " to the previous record", null);
    }
    return new Head(kind, revision, revision - distance, timeMs);
  }

  private static Commit readCommit(Head head, ByteBuffer record) {
    int kind = head.kind & ~COORDINATION_FLAG;
    Attribution attribution = isAttributed(kind) ? attribution(head.revision, record) : null;
    String id = text(Varints.getBytes(record));
    String label = text(Varints.getBytes(record));
    List<IdempotencyRecord> idempotencyRecords = IdempotencyRecordCodec.read(sizedSlice(record));
    List<KeyRange> ranges = deletesRanges(kind) ? ranges(head.revision, record) : List.of();
    List<Write> writes = operations(record);
    return new Commit(
        head.revision,
        head.previous,
        head.timeMs,
        new Provenance(id, label, attribution),
        idempotencyRecords,
        ranges,
        writes,
        kind == head.kind ? List.of() : operations(record));
  }

  private static Attribution attribution(long revision, ByteBuffer record) {
    Attribution read =
        Attribution.of(text(Varints.getBytes(record)), text(Varints.getBytes(record)));
    if (read == null) {
      throw corrupted(
          revision, "has neither the author nor the message that its kind announces", null);
    }
    return read;
  }

  private static List<KeyRange> ranges(long revision, ByteBuffer record) {
    int count = Varints.getLength(record); // every range takes more than one byte
    List<KeyRange> ranges = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      Key start = bound(Varints.getBytes(record));
      Key end = bound(Varints.getBytes(record));
      if (start != null && end != null && start.compareTo(end) >= 0) {
        throw corrupted(revision, "deletes an empty range", null);
      }
      ranges.add(new KeyRange(start, end));
    }
    return ranges;
  }

  private static byte[] bound(@Nullable Key key) {
    return key == null ? EMPTY : key.array();
  }

  private static @Nullable Key bound(byte[] bytes) {
    return bytes.length == 0 ? null : Key.wrap(bytes);
  }

  /**
   * Packs many writes if they are sorted. The order is kept, so that the record keeps its bytes.
   */
  private static List<Write> operations(ByteBuffer record) {
    int count = Varints.getLength(record); // every operation takes more than one byte
    if (count >= SortedWrites.MIN_WRITES) {
      var run = new RunBuilder();
      for (int i = 0; i < count; i++) {
        run.add(operation(record));
      }
      return run.build();
    }
    List<Write> writes = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      writes.add(operation(record));
    }
    return writes;
  }

  private static Write operation(ByteBuffer record) {
    byte[] keyBytes = Varints.getBytes(record);
    if (keyBytes.length == 0) {
      throw StoreErrors.corrupted("a log record has an operation without a key.", null);
    }
    return new Write(Key.wrap(keyBytes), VersionValueCodec.read(sizedSlice(record)));
  }

  private static ByteBuffer sizedSlice(ByteBuffer record) {
    int length = Varints.getLength(record);
    ByteBuffer slice = record.slice(record.position(), length);
    record.position(record.position() + length);
    return slice;
  }

  static RuntimeException corrupted(long revision, String how, @Nullable Throwable cause) {
    return StoreErrors.corrupted("the log record of revision " + revision + " " + how + ".", cause);
  }

  private static byte[] utf8(@Nullable String text) {
    return text == null ? EMPTY : text.getBytes(StandardCharsets.UTF_8);
  }

  private static @Nullable String text(byte[] utf8) {
    return utf8.length == 0 ? null : new String(utf8, StandardCharsets.UTF_8);
  }

  private static int sized(int length) {
    return Varints.size(length) + length;
  }

  private static void putSized(ByteBuffer target, byte[] bytes) {
    Varints.put(target, bytes.length);
    target.put(bytes);
  }
}
