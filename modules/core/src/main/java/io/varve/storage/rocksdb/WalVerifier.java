package io.varve.storage.rocksdb;

import io.varve.model.StoreErrors;
import java.io.IOException;
import java.io.InputStream;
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
import java.util.zip.CRC32C;

/**
 * Detects damage in the write-ahead logs of a store, as opposed to a last record that a crash cut
 * off. RocksDB treats the first unreadable record as the end of the log and discards all that
 * follows, although every write was synced. Reads one block at a time, since a MANIFEST, which has
 * the same format, may have any size. Thread-safe.
 *
 * <p>From the <a
 * href="https://github.com/facebook/rocksdb/wiki/Write-Ahead-Log-File-Format">format</a> this class
 * reads the blocks and the head of a record, little-endian:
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

  /**
   * The record type of the first fragment of a write. A lower type is a whole write, and a higher
   * type continues a write.
   */
  private static final int FIRST = 2;

  private static final byte FULL = 1;

  /**
   * The record types of files that RocksDB reuses. With the options of Varve, RocksDB reuses no
   * files.
   */
  private static final Set<Integer> RECYCLABLE = Set.of(5, 6, 7, 8, 11, 131);

  private static final int CRC_ROTATION = 15;
  private static final int CRC_OFFSET = 0xa282ead8;

  private WalVerifier() {}

  /**
   * The result of reading a log or a MANIFEST.
   *
   * @param validBytes the position of the first invalid record, or else the length of the file
   * @param isWhole whether all records are valid
   * @param hasForeignType whether the first invalid record is of a type that RocksDB does not write
   *     with the options of Varve
   * @param hasWholeRecord whether a valid write follows the first invalid record, or that record is
   *     complete and only its length is wrong
   */
  record Content(long validBytes, boolean isWhole, boolean hasForeignType, boolean hasWholeRecord) {
    /** Whether an invalid record is not due to a crash. */
    boolean isDamaged() {
      return hasForeignType || hasWholeRecord;
    }
  }

  /**
   * Throws STORAGE_CORRUPTED if an invalid record is damage that no crash explains. Other damage at
   * the very end looks like the effect of a crash and is not detected.
   */
  static void requireIntact(Path directory) throws IOException {
    Path broken = null;
    for (Path file : files(directory)) {
      Content content = read(file, Long.MAX_VALUE, broken != null);
      if (content.isDamaged()) {
        throw StoreErrors.corrupted(
            "File "
                + (broken == null ? file : broken).getFileName()
                + " cannot be read to its end.",
            null);
      }
      broken = broken == null && !content.isWhole() ? file : broken;
    }
  }

  /**
   * Prepares damaged logs to be read up to their damage. A record of a foreign type is given an
   * ordinary type, so that its checksum decides whether the record is valid.
   */
  static void acceptDamage(Path directory) throws IOException {
    for (Path file : files(directory)) {
      for (Content found = read(file); found.hasForeignType(); found = read(file)) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
          channel.write(ByteBuffer.wrap(new byte[] {FULL}), found.validBytes() + TYPE_AT);
        }
      }
    }
  }

  /** Returns the logs, oldest first. Their numbers have six digits or more. */
  static List<Path> files(Path directory) throws IOException {
    return RocksDbDirectory.list(directory).stream()
        .filter(NAME.asMatchPredicate())
        .sorted(Comparator.comparingInt(String::length))
        .map(directory::resolve)
        .toList();
  }

  /** Reads a log or a MANIFEST, up to the length that it has now. */
  static Content read(Path file) throws IOException {
    return read(file, Long.MAX_VALUE);
  }

  /** Reads at most {@code maxBytes} at the start of a log or a MANIFEST. */
  static Content read(Path file, long maxBytes) throws IOException {
    return read(file, maxBytes, false);
  }

  /** Reads a log. If an earlier log is not whole, no record of this log counts as valid. */
  private static Content read(Path file, long maxBytes, boolean followsBrokenLog)
      throws IOException {
    // What RocksDB appends meanwhile is left out: it would follow a record that was read in part.
    long bytes = Math.min(maxBytes, Files.size(file));
    try (InputStream content = Files.newInputStream(file)) {
      ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES).order(ByteOrder.LITTLE_ENDIAN);
      long start = 0;
      while (fill(block, content, bytes - start)) {
        int end = followsBrokenLog ? 0 : end(block);
        if (end < block.limit()) {
          boolean hasForeignType = hasForeignType(block, end);
          boolean hasWholeRecord = holdsRecord(block, end) || hasWrongLength(block, end);
          long left = bytes - start - BLOCK_BYTES;
          for (; !hasWholeRecord && fill(block, content, left); left -= BLOCK_BYTES) {
            hasWholeRecord = holdsRecord(block, 0);
          }
          return new Content(start + end, false, hasForeignType, hasWholeRecord);
        }
        start += block.limit();
      }
      return new Content(start, true, false, false);
    }
  }

  /** Reads the next block, or what is left. Returns false at the end. */
  private static boolean fill(ByteBuffer block, InputStream content, long leftBytes)
      throws IOException {
    int wanted = Math.clamp(leftBytes, 0, BLOCK_BYTES);
    block.limit(content.readNBytes(block.array(), block.arrayOffset(), wanted));
    return block.hasRemaining();
  }

  /** Returns the position of the first invalid record, or the length of the block. */
  private static int end(ByteBuffer block) {
    int at = 0;
    // A rest that is too short for a head is filled with zeros.
    while (at < block.limit() && at + HEAD_BYTES <= BLOCK_BYTES) {
      if (!isRecord(block, at)) {
        return at;
      }
      at += HEAD_BYTES + contentBytes(block, at);
    }
    return block.limit();
  }

  private static boolean hasForeignType(ByteBuffer block, int at) {
    return at + HEAD_BYTES <= block.limit()
        && RECYCLABLE.contains(Byte.toUnsignedInt(block.get(at + TYPE_AT)));
  }

  private static boolean holdsRecord(ByteBuffer block, int from) {
    for (int at = from; at + HEAD_BYTES <= block.limit(); at++) {
      // The rest of a write whose beginning is missing was never confirmed.
      if (block.get(at + TYPE_AT) <= FIRST && isRecord(block, at)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether the checksum of an invalid record fits the rest of the block. RocksDB takes a last
   * record whose length is too large for a write that a crash has cut off.
   */
  private static boolean hasWrongLength(ByteBuffer block, int at) {
    return hasHead(block, at) && !isRecord(block, at) && hasChecksum(block, at, block.limit());
  }

  private static boolean isRecord(ByteBuffer block, int at) {
    return hasHead(block, at) && hasChecksum(block, at, at + HEAD_BYTES + contentBytes(block, at));
  }

  private static boolean hasHead(ByteBuffer block, int at) {
    return at + HEAD_BYTES <= block.limit() && block.get(at + TYPE_AT) != 0;
  }

  /** Whether the record at {@code at} has the right checksum if it ends at {@code end}. */
  private static boolean hasChecksum(ByteBuffer block, int at, int end) {
    if (end > block.limit()) {
      return false;
    }
    CRC32C crc = new CRC32C();
    crc.update(block.slice(at + TYPE_AT, end - at - TYPE_AT));
    return Integer.rotateRight((int) crc.getValue(), CRC_ROTATION) + CRC_OFFSET == block.getInt(at);
  }

  private static int contentBytes(ByteBuffer block, int at) {
    return Short.toUnsignedInt(block.getShort(at + LENGTH_AT));
  }
}
