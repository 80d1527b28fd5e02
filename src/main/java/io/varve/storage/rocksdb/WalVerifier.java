package io.varve.storage.rocksdb;

import io.varve.model.StoreErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Detects damage in the write-ahead logs of a store, as opposed to a last record that a crash cut
 * off. RocksDB treats the first unreadable record as the end of the log and discards all that
 * follows, although every write was synced. Used by one thread.
 *
 * <p>Of the <a
 * href="https://github.com/facebook/rocksdb/wiki/Write-Ahead-Log-File-Format">format</a> this knows
 * blocks and the head of a record, little-endian:
 *
 * <pre>
 * masked CRC-32C of type and content, 4 bytes | bytes of the content, 2 | type, 1 | content
 * </pre>
 */
final class WalVerifier {
  private static final Pattern NAME = Pattern.compile("\\d+\\.log");
  private static final int BLOCK_BYTES = 32 << 10;
  private static final int HEAD_BYTES = 7;
  private static final int LENGTH_AT = 4;
  private static final int TYPE_AT = 6;

  /** Records of a lower type are whole writes; those of a higher one continue with one. */
  private static final int FIRST = 2;

  private static final byte FULL = 1;

  /** The record types of files that RocksDB reuses. It reuses none here. */
  private static final Set<Integer> RECYCLABLE = Set.of(5, 6, 7, 8, 11, 131);

  private static final int CRC_ROTATION = 15;
  private static final int CRC_OFFSET = 0xa282ead8;

  private WalVerifier() {}

  /**
   * Throws STORAGE_CORRUPTED if an invalid record is damage that no crash explains. Other damage at
   * the very end looks like the effect of a crash and is not detected.
   */
  static void requireIntact(Path directory) throws IOException {
    Path broken = null;
    for (Path file : files(directory)) {
      ByteBuffer log = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
      int end = broken == null ? end(log) : 0;
      if (isDamagedAt(log, end)) {
        throw StoreErrors.corrupted(
            "File "
                + (broken == null ? file : broken).getFileName()
                + " cannot be read to its end.",
            null);
      }
      broken = broken == null && end < log.capacity() ? file : broken;
    }
  }

  /** Whether what follows the {@link #validBytes} of a log or a manifest is not due to a crash. */
  static boolean isDamagedAt(byte[] content, int validBytes) {
    return isDamagedAt(ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN), validBytes);
  }

  private static boolean isDamagedAt(ByteBuffer log, int at) {
    return hasForeignType(log, at) || holdsRecord(log, at);
  }

  private static boolean hasForeignType(ByteBuffer log, int at) {
    return at + HEAD_BYTES <= log.capacity()
        && RECYCLABLE.contains(Byte.toUnsignedInt(log.get(at + TYPE_AT)));
  }

  /**
   * Prepares damaged logs to be read up to their damage. A record of a foreign type gets an
   * ordinary one, so that its checksum decides.
   */
  static void acceptDamage(Path directory) throws IOException {
    for (Path file : files(directory)) {
      ByteBuffer log = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
      for (int end = end(log); hasForeignType(log, end); end = end(log)) {
        log.put(end + TYPE_AT, FULL);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
          channel.write(log.slice(end + TYPE_AT, 1), end + TYPE_AT);
        }
      }
    }
  }

  /** Returns the logs, oldest first. Their numbers have six digits or more. */
  static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(file -> NAME.matcher(file.getFileName().toString()).matches())
          .sorted(Comparator.comparingLong(WalVerifier::number))
          .toList();
    }
  }

  private static long number(Path file) {
    String name = file.getFileName().toString();
    return Long.parseLong(name.substring(0, name.indexOf('.')));
  }

  /** Returns how many bytes at the start of a log or a manifest are valid records. */
  static int validBytes(byte[] content) {
    return end(ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN));
  }

  /** Returns the position of the first invalid record, or the length of the log. */
  private static int end(ByteBuffer log) {
    int at = 0;
    while (at < log.capacity()) {
      int left = BLOCK_BYTES - at % BLOCK_BYTES;
      if (left < HEAD_BYTES) {
        at += left; // filled with zeros
      } else if (isRecord(log, at)) {
        at += HEAD_BYTES + contentBytes(log, at);
      } else {
        return at;
      }
    }
    return log.capacity();
  }

  private static boolean holdsRecord(ByteBuffer log, int from) {
    for (int at = from; at + HEAD_BYTES < log.capacity(); at++) {
      // The rest of a write whose beginning is missing was never confirmed.
      if (log.get(at + TYPE_AT) <= FIRST && isRecord(log, at)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isRecord(ByteBuffer log, int at) {
    if (at + HEAD_BYTES > log.capacity() || log.get(at + TYPE_AT) == 0) {
      return false;
    }
    int bytes = 1 + contentBytes(log, at);
    int end = at + TYPE_AT + bytes;
    if (end > log.capacity() || end > at - at % BLOCK_BYTES + BLOCK_BYTES) {
      return false;
    }
    CRC32C crc = new CRC32C();
    crc.update(log.slice(at + TYPE_AT, bytes));
    return Integer.rotateRight((int) crc.getValue(), CRC_ROTATION) + CRC_OFFSET == log.getInt(at);
  }

  private static int contentBytes(ByteBuffer log, int at) {
    return Short.toUnsignedInt(log.getShort(at + LENGTH_AT));
  }
}
