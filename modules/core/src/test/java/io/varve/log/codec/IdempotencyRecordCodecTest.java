package io.varve.log.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.StoreFailure;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.mvcc.idempotency.CommittedIdempotencyRecord;
import io.varve.mvcc.idempotency.IdempotencyRowCodec;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests for {@link IdempotencyRecordCodec}. The bytes are on disk: never change an expected value.
 */
final class IdempotencyRecordCodecTest {
  private static final IdempotencyId ID =
      new IdempotencyId(0x0102030405060708L, 0x1112131415161718L);
  private static final IdempotencyRecord STORED =
      new IdempotencyRecord(ID, 300, "ok".getBytes(StandardCharsets.US_ASCII));
  private static final IdempotencyRecord EMPTY =
      new IdempotencyRecord(new IdempotencyId(0, 1), 1, new byte[0]);

  private static final String IN_RECORD =
      "01020304050607081112131415161718" // id
          + "ac02" // ms to keep it
          + "02"
          + "6f6b"
          + "00000000000000000000000000000001"
          + "01"
          + "00";

  private static final String ROW =
      "0000000000000102" // revision
          + "0000018bcfe56800" // time
          + "000000000000012c" // ms to keep it
          + "6f6b";

  @Test
  void write_goldenBytes() {
    assertThat(written(List.of(STORED, EMPTY))).isEqualTo(IN_RECORD);
    assertThat(written(List.of())).isEmpty();
  }

  @Test
  void read_goldenBytes() {
    assertThat(IdempotencyRecordCodec.read(bytes(IN_RECORD)))
        .usingRecursiveFieldByFieldElementComparator()
        .containsExactly(STORED, EMPTY);
    assertThat(IdempotencyRecordCodec.read(bytes(""))).isEmpty();
  }

  @Test
  void read_cutShortAnywhere() {
    for (int length = 1; length < IN_RECORD.length() / 2; length++) {
      String part = IN_RECORD.substring(0, 2 * length);
      try {
        // The end of the first is the one place where nothing is missing.
        assertThat(IdempotencyRecordCodec.read(bytes(part))).hasSize(1);
        assertThat(length).isEqualTo(IdempotencyRecordCodec.size(List.of(STORED)));
      } catch (BufferUnderflowException _) {
        assertThat(length).isNotEqualTo(IdempotencyRecordCodec.size(List.of(STORED)));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "00000000000000000000000000000001" + "00" + "00", // kept for no time
        "00000000000000000000000000000001" + "ffffffffffffffffff01" + "00", // -1 ms
        "00000000000000000000000000000001" + "ffffffffffffffffff7f" + "00", // over 64 bits
      })
  void read_damaged(String record) {
    StoreFailure.expect(
        ErrorCode.STORAGE_CORRUPTED, () -> IdempotencyRecordCodec.read(bytes(record)));
  }

  @Test
  void row_goldenBytes() {
    CommittedIdempotencyRecord kept =
        new CommittedIdempotencyRecord(STORED, 258, 1_700_000_000_000L);

    byte[] row = IdempotencyRowCodec.encodeRow(kept);

    assertThat(HexFormat.of().formatHex(row)).isEqualTo(ROW);
    assertThat(IdempotencyRowCodec.rowBytes(STORED)).isEqualTo(row.length);
    assertThat(IdempotencyRowCodec.decodeRow(ID, HexFormat.of().parseHex(ROW)))
        .usingRecursiveComparison()
        .isEqualTo(kept);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "00000000000001020000018bcfe56800000000000000 01", // one byte short
        "00000000000000000000018bcfe56800000000000000012c", // revision 0
        "ffffffffffffffff0000018bcfe56800000000000000012c", // revision -1
        "00000000000001020000018bcfe568000000000000000000", // kept for no time
        "00000000000001020000018bcfe56800ffffffffffffffff", // kept for -1 ms
      })
  void row_damaged(String row) {
    byte[] bytes = HexFormat.of().parseHex(row.replace(" ", ""));

    StoreFailure.expect(
        ErrorCode.STORAGE_CORRUPTED, () -> IdempotencyRowCodec.decodeRow(ID, bytes));
  }

  @ParameterizedTest(name = "seed={0}")
  @ValueSource(longs = {1, 2})
  void randomRecords_roundTrip(long seed) {
    Random random = new Random(seed);
    for (int i = 0; i < 2_000; i++) {
      List<IdempotencyRecord> records = new ArrayList<>();
      for (int o = random.nextInt(4); o > 0; o--) {
        byte[] content = new byte[random.nextInt(300)];
        random.nextBytes(content);
        long keepMs = 1 + (random.nextLong() >>> (1 + random.nextInt(62)));
        records.add(
            new IdempotencyRecord(
                new IdempotencyId(random.nextLong(), random.nextLong()), keepMs, content));
      }

      assertThat(IdempotencyRecordCodec.read(bytes(written(records))))
          .usingRecursiveComparison()
          .withEqualsForType(Arrays::equals, byte[].class) // not each byte by reflection
          .isEqualTo(records);
    }
  }

  @ParameterizedTest(name = "seed={0}")
  @ValueSource(longs = {1, 2})
  void read_damagedByteByByte(long seed) {
    Random random = new Random(seed);
    byte[] sound = HexFormat.of().parseHex(IN_RECORD);
    for (int i = 0; i < 20_000; i++) {
      byte[] record = sound.clone();
      record[random.nextInt(record.length)] = (byte) random.nextInt(256);
      record[random.nextInt(record.length)] ^= (byte) (1 << random.nextInt(8));
      try {
        assertThat(IdempotencyRecordCodec.read(ByteBuffer.wrap(record)))
            .allMatch(stored -> stored.keepMs() > 0);
      } catch (BufferUnderflowException _) {
        // The log record that it is in says that it is cut short.
      } catch (StoreException e) {
        assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_CORRUPTED);
      }
    }
  }

  private static String written(List<IdempotencyRecord> records) {
    ByteBuffer record = ByteBuffer.allocate(IdempotencyRecordCodec.size(records));
    IdempotencyRecordCodec.write(record, records);
    assertThat(record.hasRemaining()).isFalse();
    return HexFormat.of().formatHex(record.array());
  }

  private static ByteBuffer bytes(String hex) {
    return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
  }

  @Test
  void account_precedesTheRetention_inTheLogAndInARow() {
    var charged = new IdempotencyRecord(new IdempotencyId(0, 0), 2, 1_001, new byte[] {7});
    ByteBuffer logged = ByteBuffer.allocate(IdempotencyRecordCodec.size(List.of(charged)));
    IdempotencyRecordCodec.write(logged, List.of(charged));
    byte[] row = IdempotencyRowCodec.encodeRow(new CommittedIdempotencyRecord(charged, 1, 1));

    assertThat(logged.array()).asHexString().isEqualTo("00".repeat(16) + "00E907" + "02" + "0107");
    assertThat(row)
        .asHexString()
        .isEqualTo("0000000000000001".repeat(2) + "FFFFFFFFFFFFFC17" + "0000000000000002" + "07");
    assertThat(
            List.of(
                IdempotencyRecordCodec.read(logged.flip()).getFirst(),
                IdempotencyRowCodec.decodeRow(charged.id(), row).record()))
        .usingRecursiveFieldByFieldElementComparator()
        .containsOnly(charged);
  }
}
