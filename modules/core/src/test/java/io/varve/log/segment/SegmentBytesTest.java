package io.varve.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.LogIdentity;
import io.varve.log.LogRecord;
import io.varve.log.codec.BatchCodec;
import io.varve.log.codec.RecordBatch;
import io.varve.model.StoreId;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bytes of segments. They are on disk: never change an expected value. */
final class SegmentBytesTest {
  private static final long NONCE = 0x1122334455667788L;

  private static final SegmentHeader HEADER =
      new SegmentHeader(
          new LogIdentity(StoreId.of(0xABL), 0xCDL),
          7,
          NONCE,
          258,
          1_700_000_000_000L,
          255,
          0x0102030405060708L,
          8192);

  private static final String HEADER_BYTES =
      "56415256454c4f47" // VARVELOG
          + "00000001" // format
          + "603cd780" // checksum
          + "00000000000000ab" // store id
          + "00000000000000cd" // log id
          + "0000000000000007" // sequence
          + "1122334455667788" // nonce
          + "0000000000000102" // base
          + "0000018bcfe56800" // time of the base
          + "00000000000000ff" // synced
          + "0102030405060708" // nonce of the predecessor
          + "0000000000002000"; // end of the predecessor

  private static final String BATCH_BYTES =
      "88bdcb38fd27c788" // mark
          + "d629bf51" // checksum
          + "0000001f" // bytes of the records
          + "00000000000000ff" // synced
          + "00000001" // records
          + "00000000" // kind
          + "00000013" // length
          + "0000000000000102" // revision
          + "02000000000000000503"
          + "00000000000000ff00"
          + "00"; // up to a multiple of 8

  private static final String SEAL_BYTES =
      "169c3998cfc6ccc8"
          + "df557614"
          + "00000000"
          + "0000000000000102"
          + "00000000"
          + "00000001"; // the segment is sealed

  private static final LogRecord RELEASE =
      new LogRecord.HoldChange(258, 255, 5, "00000000000000ff", null);

  @Test
  void header_goldenBytes() {
    byte[] bytes = header();

    assertThat(bytes).hasSize(SegmentHeader.BYTES);
    String zeros = "00".repeat(SegmentHeader.BYTES - HEADER_BYTES.length() / 2);
    assertThat(HexFormat.of().formatHex(bytes)).isEqualTo(HEADER_BYTES + zeros);
    assertThat(SegmentHeader.decode(ByteBuffer.wrap(bytes))).isEqualTo(HEADER);
    assertThat(SegmentName.of(HEADER)).isEqualTo("000000000007-0000000000000258.log");
  }

  private static byte[] header() {
    ByteBuffer encoded = HEADER.encode();
    byte[] bytes = new byte[encoded.remaining()];
    encoded.get(bytes);
    return bytes;
  }

  @Test
  void header_withAnyBitFlipped_decodesToNull() {
    for (int bit = 0; bit < SegmentHeader.BYTES * Byte.SIZE; bit++) {
      byte[] bytes = header();
      bytes[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
      assertThat(SegmentHeader.decode(ByteBuffer.wrap(bytes))).as("bit %d", bit).isNull();
    }
  }

  @Test
  void batch_goldenBytes() {
    assertThat(batch(4096, 255, BatchCodec.KIND_RECORDS, List.of(RELEASE))).isEqualTo(BATCH_BYTES);
    assertThat(batch(4160, 258, BatchCodec.KIND_SEAL, List.of())).isEqualTo(SEAL_BYTES);
  }

  private static String batch(long position, long synced, int kind, List<LogRecord> records) {
    long length = records.stream().mapToLong(BatchCodec::recordBytes).sum();
    ByteBuffer target = ByteBuffer.allocate((int) BatchCodec.batchBytes(length));
    BatchCodec.write(target, NONCE, position, synced, kind, records);
    assertThat(target.hasRemaining()).isFalse();
    return HexFormat.of().formatHex(target.array());
  }

  @Test
  void batch_read() {
    ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(BATCH_BYTES));
    RecordBatch batch = BatchCodec.read(bytes, 4096);

    assertThat(batch).isNotNull();
    assertThat(batch.synced()).isEqualTo(255);
    assertThat(batch.end()).isEqualTo(4096 + BATCH_BYTES.length() / 2);
    assertThat(batch.isSeal()).isFalse();
    assertThat(new BatchCodec.Records(batch).next()).isEqualTo(RELEASE);
  }
}
