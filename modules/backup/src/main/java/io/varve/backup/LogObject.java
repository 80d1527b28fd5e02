package io.varve.backup;

import io.varve.log.LogRecord;
import io.varve.log.codec.RecordListCodec;
import io.varve.migration.Formats;
import io.varve.model.Sha256;
import io.varve.model.StoreId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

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
record LogObject(long previous, long last, long upToMs) implements Comparable<LogObject> {
  static final String DIRECTORY = "log";

  private static final int HASH_BYTES = 32;

  /** The maximum size of an object, which is larger than the largest record. */
  private static final int MAX_BYTES = Integer.MAX_VALUE - 8;

  private static final Comparator<LogObject> BY_NAME =
      Comparator.comparingLong(LogObject::previous)
          .thenComparingLong(LogObject::last)
          .thenComparingLong(LogObject::upToMs);

  /** Lists the objects whose {@code previous} is at least {@code from}, sorted. */
  static List<LogObject> list(ObjectStore objects, StoreId storeId, long from) {
    var names =
        objects.list(storeId + "/" + DIRECTORY, from == 0 ? "" : ObjectNames.format(from)).keySet();
    return ObjectNames.parse(names, 3)
        .map(name -> new LogObject(name[0], name[1], name[2]))
        .toList();
  }

  boolean isHeartbeat() {
    return previous == last;
  }

  String path(StoreId storeId) {
    return storeId + "/" + DIRECTORY + "/" + ObjectNames.format(previous, last, upToMs);
  }

  byte[] encode(StoreId storeId, int formatVersion, List<LogRecord> records) {
    ByteBuffer content =
        ByteBuffer.allocate(Integer.BYTES + RecordListCodec.size(records) + HASH_BYTES);
    RecordListCodec.write(content.putInt(formatVersion), records);
    return content.put(hash(storeId, content.array())).array();
  }

  private byte[] hash(StoreId storeId, byte[] content) {
    MessageDigest digest = Sha256.newDigest();
    digest.update(path(storeId).getBytes(StandardCharsets.US_ASCII));
    digest.update(content, 0, content.length - HASH_BYTES);
    return digest.digest();
  }

  /**
   * Downloads the records. Throws {@code BACKUP_DAMAGED} unless they are the records that were
   * written under this path, and each record follows the record that it names as its predecessor.
   * Also throws {@code UNKNOWN_FORMAT}.
   */
  List<LogRecord> read(ObjectStore objects, StoreId storeId) {
    byte[] content = objects.read(path(storeId), stream -> stream.readNBytes(MAX_BYTES));
    int end = content.length - HASH_BYTES;
    if (end < Integer.BYTES
        || !Arrays.equals(hash(storeId, content), 0, HASH_BYTES, content, end, content.length)) {
      throw BackupErrors.damaged(path(storeId), "was cut or changed, or is from another backup");
    }
    ByteBuffer fields = ByteBuffer.wrap(content, 0, end);
    Formats.require(fields.getInt());
    List<LogRecord> records = RecordListCodec.read(fields);
    long at = previous;
    for (LogRecord logged : records) {
      at = logged.previous() == at ? logged.revision() : -1;
    }
    if (at != last) {
      throw BackupErrors.damaged(path(storeId), "lacks a record");
    }
    return records;
  }

  /** Whether two records are the same, byte for byte. */
  static boolean isSame(LogRecord one, LogRecord other) {
    return bytes(one).equals(bytes(other));
  }

  private static ByteBuffer bytes(LogRecord logged) {
    ByteBuffer bytes = ByteBuffer.allocate(RecordListCodec.size(List.of(logged)));
    RecordListCodec.write(bytes, List.of(logged));
    return bytes.flip();
  }

  @Override
  public int compareTo(LogObject other) {
    return BY_NAME.compare(this, other);
  }
}
