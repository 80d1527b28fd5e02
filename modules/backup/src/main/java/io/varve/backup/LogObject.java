package io.varve.backup;

import io.varve.log.LogRecord;
import io.varve.log.codec.LogRecordCodec;
import io.varve.log.codec.RecordStreams;
import io.varve.migration.Formats;
import io.varve.model.Sha256;
import io.varve.model.StoreId;
import io.varve.model.capacity.HeapShare;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.commons.io.function.Uncheck;
import org.jspecify.annotations.Nullable;

/**
 * A part of the log in a backup. An object without records is a heartbeat, which says only that
 * time has passed. The content of an object, with big-endian integers:
 *
 * <pre>
 * | format version, 4 bytes | records of RecordListCodec | SHA-256 of its path and these bytes, 32 |
 * </pre>
 *
 * @param previous the revision of the record before the first record of the object
 * @param last the revision of its last record, or else {@code previous}
 * @param upToMs no record up to this time is in a later object; ms since 1970
 */
record LogObject(long previous, long last, long upToMs) {
  static final String DIRECTORY = "log";

  private static final int HASH_BYTES = 32;

  /** The bytes of an object or a record that may be in the heap beside a large commit. */
  static final int MAX_HEAP_BYTES = HeapShare.of(32, 32 << 20);

  private static final int BUFFER_BYTES = 64 << 10;

  /**
   * A record of an object.
   *
   * @param record null if the record was too large to keep
   * @param sha256 the digest of the bytes of such a record; else empty
   */
  record Stored(LogRecordCodec.Head head, @Nullable LogRecord record, String sha256) {
    /** Whether this is the same record as {@code other}, byte for byte. */
    boolean isSame(LogRecord other) {
      return (record == null ? sha256 : sha256Of(record)).equals(sha256Of(other));
    }
  }

  static final Comparator<LogObject> BY_NAME =
      Comparator.comparingLong(LogObject::previous)
          .thenComparingLong(LogObject::last)
          .thenComparingLong(LogObject::upToMs);

  /** Lists the objects whose {@code previous} is at least {@code from}, sorted. */
  static List<LogObject> list(ObjectStore objects, StoreId storeId, long from) {
    return ObjectNames.parse(listNames(objects, storeId, from).keySet(), 3)
        .map(name -> new LogObject(name[0], name[1], name[2]))
        .toList();
  }

  static Map<String, ObjectStore.Metadata> listNames(
      ObjectStore objects, StoreId storeId, long from) {
    return objects.list(storeId + "/" + DIRECTORY, from == 0 ? "" : ObjectNames.format(from));
  }

  boolean isHeartbeat() {
    return previous == last;
  }

  String path(StoreId storeId) {
    return storeId + "/" + DIRECTORY + "/" + ObjectNames.format(previous, last, upToMs);
  }

  /** Returns the content of this object, which is encoded anew for each reader. */
  ObjectStore.Content encode(StoreId storeId, int formatVersion, List<LogRecord> records) {
    byte[] version = ByteBuffer.allocate(Integer.BYTES).putInt(formatVersion).array();
    Supplier<InputStream> hashed =
        () ->
            new SequenceInputStream(
                new ByteArrayInputStream(version), RecordStreams.encode(records));
    MessageDigest inner = beginHash(storeId);
    MessageDigest outer = Sha256.newDigest();
    long bytes = drain(new DigestInputStream(new DigestInputStream(hashed.get(), inner), outer));
    byte[] hash = inner.digest();
    outer.update(hash);
    return new ObjectStore.Content(
        () -> new SequenceInputStream(hashed.get(), new ByteArrayInputStream(hash)),
        bytes + HASH_BYTES,
        Sha256.of(outer));
  }

  private MessageDigest beginHash(StoreId storeId) {
    MessageDigest digest = Sha256.newDigest();
    digest.update(path(storeId).getBytes(StandardCharsets.US_ASCII));
    return digest;
  }

  private static long drain(InputStream encoded) {
    return Uncheck.getAsLong(() -> encoded.transferTo(OutputStream.nullOutputStream()));
  }

  private static String sha256Of(LogRecord logged) {
    MessageDigest digest = Sha256.newDigest();
    var _ = drain(new DigestInputStream(RecordStreams.encode(List.of(logged)), digest));
    return Sha256.of(digest);
  }

  /** Downloads the records, and keeps those of at most {@link #MAX_HEAP_BYTES}. */
  List<Stored> read(ObjectStore objects, StoreId storeId) {
    return read(objects, storeId, MAX_HEAP_BYTES);
  }

  /**
   * Downloads the records, and keeps those of at most {@code maxBytes}. Throws {@code
   * BACKUP_DAMAGED} unless they are the records that were written under this path, and each record
   * follows the record that it names as its predecessor. Also throws {@code UNKNOWN_FORMAT}.
   */
  List<Stored> read(ObjectStore objects, StoreId storeId, int maxBytes) {
    List<Stored> records = objects.read(path(storeId), content -> read(content, storeId, maxBytes));
    long at = previous;
    for (Stored stored : records) {
      at = stored.head.previous() == at ? stored.head.revision() : -1;
    }
    if (at != last) {
      throw BackupErrors.damaged(path(storeId), "lacks a record");
    }
    return records;
  }

  private List<Stored> read(InputStream content, StoreId storeId, int maxBytes) throws IOException {
    var source = new BufferedInputStream(content, BUFFER_BYTES + HASH_BYTES);
    var hashed = new DigestInputStream(source, beginHash(storeId));
    List<Stored> records = new ArrayList<>();
    RuntimeException failure = null;
    try {
      Formats.require(ByteBuffer.wrap(hashed.readNBytes(Integer.BYTES)).getInt());
      while (peek(source, HASH_BYTES + 1).length > HASH_BYTES) {
        records.add(
            next(ByteBuffer.wrap(peek(source, RecordStreams.HEAD_BYTES)), hashed, maxBytes));
      }
    } catch (RuntimeException e) {
      failure = e; // only the hash tells whether the bytes are damaged, or of an unknown kind
    }
    for (int more; (more = peek(source, BUFFER_BYTES + HASH_BYTES).length - HASH_BYTES) > 0; ) {
      var _ = hashed.readNBytes(more);
    }
    if (!Arrays.equals(hashed.getMessageDigest().digest(), source.readAllBytes())) {
      throw BackupErrors.damaged(path(storeId), "was cut or changed, or is from another backup");
    }
    if (failure != null) {
      throw failure;
    }
    return records;
  }

  private static Stored next(ByteBuffer start, InputStream source, int maxBytes)
      throws IOException {
    LogRecordCodec.Head head = RecordStreams.head(start);
    int length = Math.toIntExact(RecordStreams.length(start));
    if (length <= maxBytes) {
      return new Stored(head, RecordStreams.read(source, head, length), "");
    }
    MessageDigest digest = Sha256.newDigest();
    for (long left = length; left > 0; left -= BUFFER_BYTES) {
      digest.update(source.readNBytes((int) Math.min(left, BUFFER_BYTES)));
    }
    return new Stored(head, null, Sha256.of(digest));
  }

  private static byte[] peek(BufferedInputStream source, int bytes) throws IOException {
    source.mark(bytes);
    byte[] ahead = source.readNBytes(bytes);
    source.reset();
    return ahead;
  }
}
