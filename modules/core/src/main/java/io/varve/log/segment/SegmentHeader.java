package io.varve.log.segment;

import io.varve.log.LogIdentity;
import io.varve.model.Revision;
import io.varve.model.StoreId;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The header of a segment file. Integers are big-endian.
 *
 * <pre>
 * | magic, 8 bytes: "VARVELOG" | format, 4: 1 | CRC32C of all other bytes of the header, 4
 * | store id, 8 | log id, 8 | sequence, 8 | nonce, 8
 * | base, 8 | time of the base in ms, 8 | synced, 8
 * | nonce of the predecessor, 8; 0 if there is none | end of the predecessor, 8 |
 * zeros up to 4 096 bytes, where the first batch begins
 * </pre>
 *
 * <p>A header is on stable storage before its file has the name of a segment, so an invalid header
 * indicates damage, and not a torn write.
 *
 * @param identity the log that the segment belongs to
 * @param sequence rises by one or more from segment to segment of a log
 * @param nonce a random number, never 0, that no other segment has; seeds the checksums
 * @param base the revision of the last record before the segment
 * @param baseTimeMs the time of that record
 * @param synced the newest revision that was on stable storage when the segment was begun
 * @param predecessor the nonce of the segment that ends with {@code base}, or 0
 * @param predecessorEnd the position in the predecessor at which the batches of the log end
 */
record SegmentHeader(
    LogIdentity identity,
    long sequence,
    long nonce,
    long base,
    long baseTimeMs,
    long synced,
    long predecessor,
    long predecessorEnd) {
  /** The bytes before the first batch. The size is that of one block on common file systems. */
  static final int BYTES = 4096;

  private static final long MAGIC = 0x56415256454C4F47L;
  private static final int FORMAT = 1;
  private static final int CRC_POSITION = 12;

  /** The bytes of the header, ready to be written. */
  ByteBuffer encode() {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    bytes.putLong(MAGIC).putInt(FORMAT).putInt(0);
    bytes.putLong(identity.storeId().bits()).putLong(identity.logId());
    bytes.putLong(sequence).putLong(nonce);
    bytes.putLong(base).putLong(baseTimeMs).putLong(synced);
    bytes.putLong(predecessor).putLong(predecessorEnd);
    return bytes.putInt(CRC_POSITION, crc(bytes)).rewind();
  }

  /** The header in the first {@link #BYTES} of a file, or null if there is no valid one. */
  static @Nullable SegmentHeader decode(ByteBuffer bytes) {
    if (bytes.remaining() != BYTES
        || bytes.getLong(0) != MAGIC
        || bytes.getInt(Long.BYTES) != FORMAT
        || bytes.getInt(CRC_POSITION) != crc(bytes)) {
      return null;
    }
    ByteBuffer fields = bytes.slice(CRC_POSITION + Integer.BYTES, 9 * Long.BYTES);
    SegmentHeader header =
        new SegmentHeader(
            new LogIdentity(StoreId.of(fields.getLong()), fields.getLong()),
            fields.getLong(),
            fields.getLong(),
            fields.getLong(),
            fields.getLong(),
            fields.getLong(),
            fields.getLong(),
            fields.getLong());
    return header.isSound() ? header : null;
  }

  private boolean isSound() {
    return nonce != 0
        && sequence > 0
        && base >= 0
        && base <= Revision.MAX_VALUE
        && synced <= base
        && (predecessor == 0 || predecessorEnd >= BYTES);
  }

  private static int crc(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(0, CRC_POSITION));
    crc.update(bytes.slice(CRC_POSITION + Integer.BYTES, BYTES - CRC_POSITION - Integer.BYTES));
    return (int) crc.getValue();
  }
}
