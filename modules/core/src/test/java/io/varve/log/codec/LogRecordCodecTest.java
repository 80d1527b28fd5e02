package io.varve.log.codec;

import static io.varve.log.codec.TestCommits.encode;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.Commit;
import io.varve.log.LogRecord;
import io.varve.log.Write;
import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.RandomBytes;
import io.varve.model.StoreFailure;
import io.varve.model.Value;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.Attribution;
import io.varve.model.history.Provenance;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests for {@link LogRecordCodec}. The bytes are on disk: never change an expected value. */
final class LogRecordCodecTest {
  private static final long REVISION = 258;

  private static final Commit COMMIT =
      new Commit(
          258,
          255,
          1_700_000_000_000L,
          new Provenance("t1", "ü", null),
          List.of(
              new Write(Key.of("a"), Value.of("xy")),
              new Write(Key.wrap(new byte[] {0, (byte) 0xFF}), null),
              new Write(Key.of("b"), Value.wrap(new byte[] {7}, "a/b"))));

  private static final String RECORD =
      "01" // a commit
          + "0000018bcfe56800" // time
          + "03" // distance
          + "027431" // transaction id
          + "02c3bc" // label
          + "00" // idempotency records
          + "03" // operations
          + "0161"
          + "03"
          + "007879"
          + "0200ff"
          + "01"
          + "01"
          + "0162"
          + "06"
          + "0203612f6207";

  private static final Commit WITH_IDEMPOTENCY_RECORDS =
      new Commit(
          258,
          255,
          1_700_000_000_000L,
          new Provenance("t1", null, null),
          List.of(
              new IdempotencyRecord(
                  new IdempotencyId(0x0102030405060708L, 0x1112131415161718L),
                  300,
                  new byte[] {'o', 'k'}),
              new IdempotencyRecord(new IdempotencyId(0, 1), 1, new byte[0])),
          List.of(),
          List.of(new Write(Key.of("a"), null)),
          List.of());

  private static final String RECORD_WITH_IDEMPOTENCY_RECORDS =
      "01" // a commit
          + "0000018bcfe56800" // time
          + "03" // distance
          + "027431" // transaction id
          + "00" // label
          + "27" // bytes of idempotency records
          + "01020304050607081112131415161718"
          + "ac02"
          + "026f6b"
          + "00000000000000000000000000000001"
          + "01"
          + "00"
          + "01" // operations
          + "0161"
          + "01"
          + "01";

  @Test
  void encode_withIdempotencyRecords() {
    assertThat(HexFormat.of().formatHex(encode(WITH_IDEMPOTENCY_RECORDS)))
        .isEqualTo(RECORD_WITH_IDEMPOTENCY_RECORDS);
    assertThat(decode(REVISION, HexFormat.of().parseHex(RECORD_WITH_IDEMPOTENCY_RECORDS)))
        .usingRecursiveComparison()
        .isEqualTo(WITH_IDEMPOTENCY_RECORDS);
  }

  @ParameterizedTest
  @CsvSource({"al, ü, 02616c02c3bc", "al, , 02616c00", ", ü, 0002c3bc"})
  void encode_withAttribution(String author, String message, String bytes) {
    Attribution attribution = new Attribution(author, message);
    int head = 20;

    assertEncodes(
        attributed(COMMIT, attribution),
        "0b" + RECORD.substring(2, head) + bytes + RECORD.substring(head));
    assertEncodes(
        attributed(WITH_RANGES, attribution),
        "0c" + RECORD_WITH_RANGES.substring(2, head) + bytes + RECORD_WITH_RANGES.substring(head));
  }

  private static void assertEncodes(Commit commit, String record) {
    assertThat(HexFormat.of().formatHex(encode(commit))).isEqualTo(record);
    assertThat(decode(REVISION, HexFormat.of().parseHex(record)))
        .usingRecursiveComparison()
        .isEqualTo(commit);
  }

  private static Commit attributed(Commit commit, Attribution attribution) {
    return new Commit(
        commit.revision(),
        commit.previous(),
        commit.timeMs(),
        new Provenance(
            commit.provenance().transactionId(), commit.provenance().label(), attribution),
        commit.idempotencyRecords(),
        commit.deletedRanges(),
        commit.writes(),
        List.of());
  }

  private static final Commit WITH_RANGES =
      new Commit(
          258,
          255,
          1_700_000_000_000L,
          new Provenance("t1", null, null),
          List.of(),
          List.of(
              new KeyRange(Key.of("a"), Key.of("b")),
              new KeyRange(null, Key.of("c")),
              new KeyRange(Key.of("d"), null),
              KeyRange.ALL),
          List.of(new Write(Key.of("a"), null)),
          List.of());

  private static final String RECORD_WITH_RANGES =
      "05" // a commit that deletes ranges
          + "0000018bcfe56800" // time
          + "03" // distance
          + "027431" // transaction id
          + "00" // label
          + "00" // bytes of idempotency records
          + "04" // ranges
          + "01610162"
          + "000163"
          + "016400"
          + "0000"
          + "01" // operations
          + "0161"
          + "01"
          + "01";

  @Test
  void encode_withDeletedRanges() {
    assertThat(HexFormat.of().formatHex(encode(WITH_RANGES))).isEqualTo(RECORD_WITH_RANGES);
    assertThat(decode(REVISION, HexFormat.of().parseHex(RECORD_WITH_RANGES)))
        .isEqualTo(WITH_RANGES);
  }

  @Test
  void decode_withDeletedRangesCutShortAnywhere() {
    byte[] record = HexFormat.of().parseHex(RECORD_WITH_RANGES);
    for (int length = 0; length < record.length; length++) {
      byte[] part = Arrays.copyOf(record, length);
      StoreFailure.expect(ErrorCode.STORAGE_CORRUPTED, () -> decode(REVISION, part));
    }
  }

  @Test
  void decode_invertedRange_reportsCorruption() {
    byte[] record = HexFormat.of().parseHex(RECORD_WITH_RANGES.replace("01610162", "01620161"));
    StoreFailure.expect(ErrorCode.STORAGE_CORRUPTED, () -> decode(REVISION, record));
  }

  @Test
  void idempotencyRecordsWithoutWrites_roundTrip() {
    Commit commit =
        new Commit(
            258,
            255,
            5,
            Provenance.NONE,
            WITH_IDEMPOTENCY_RECORDS.idempotencyRecords(),
            List.of(),
            List.of(),
            List.of());

    assertThat(decode(REVISION, encode(commit))).usingRecursiveComparison().isEqualTo(commit);
  }

  @Test
  void decode_withIdempotencyRecordsCutShortAnywhere() {
    byte[] record = HexFormat.of().parseHex(RECORD_WITH_IDEMPOTENCY_RECORDS);
    for (int length = 0; length < record.length; length++) {
      byte[] part = Arrays.copyOf(record, length);
      StoreFailure.expect(ErrorCode.STORAGE_CORRUPTED, () -> decode(REVISION, part));
    }
  }

  @Test
  void encode_goldenBytes() {
    assertThat(HexFormat.of().formatHex(encode(COMMIT))).isEqualTo(RECORD);
  }

  @Test
  void decode_goldenBytes() {
    byte[] record = HexFormat.of().parseHex(RECORD);

    assertThat(decode(REVISION, record)).isEqualTo(COMMIT);
  }

  @Test
  void encode_withoutNamesOrWrites() {
    Commit commit = new Commit(1, 0, 5, Provenance.NONE, List.of());
    byte[] record = encode(commit);

    assertThat(HexFormat.of().formatHex(record)).isEqualTo("0100000000000000050100000000");
    assertThat(decode(1, record)).isEqualTo(commit);
  }

  @Test
  void decode_cutShortAnywhere() {
    byte[] record = HexFormat.of().parseHex(RECORD);
    for (int length = 0; length < record.length; length++) {
      byte[] part = Arrays.copyOf(record, length);
      StoreFailure.expect(ErrorCode.STORAGE_CORRUPTED, () -> decode(REVISION, part));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "7f000000000000000501000000" + "00", // unknown kind
        "0b000000000000000501" + "0000" + "000000" + "00", // neither author nor message
        "0100000000000000050100000000" + "00", // bytes past the end
        "010000000000000005000000000" + "0", // distance 0: it would follow itself
        "01000000000000000583020000" + "0000", // it would follow revision -1
        "010000000000000005ffffffffffffffffff0100000000", // a distance of 2^64 - 1
        "01000000000000000501000000ffffffffffffffffff01", // operations: 2^64 - 1
        "01000000000000000501000000ffffff7f", // operations: more than there are bytes
        "010000000000000005010000000100" + "0100", // an empty key
        "0100000000000000050100000001016102" + "0100", // a delete with bytes
        "0100000000000000050100000100" + "00", // an idempotency record of one byte
        "010000000000000005010000ffffffff0f00", // more bytes of idempotency records than there are
        "010000000000000005010000" // an idempotency record that is stored for no time
            + "1200000000000000000000000000000001000000",
      })
  void decode_damagedRecord(String record) {
    StoreFailure.expect(
        ErrorCode.STORAGE_CORRUPTED, () -> decode(REVISION, HexFormat.of().parseHex(record)));
  }

  @ParameterizedTest(name = "seed={0}")
  @ValueSource(longs = {1, 2, 3, 4})
  void decode_damagedByteByByte(long seed) {
    var random = new Random(seed);
    byte[] sound =
        HexFormat.of().parseHex(seed % 2 == 0 ? RECORD_WITH_IDEMPOTENCY_RECORDS : RECORD);
    for (int i = 0; i < 20_000; i++) {
      byte[] record = sound.clone();
      record[random.nextInt(record.length)] = (byte) random.nextInt(256);
      record[random.nextInt(record.length)] ^= (byte) (1 << random.nextInt(8));
      try {
        LogRecord logged = decode(REVISION, record);
        assertThat(logged.previous()).isBetween(0L, 257L);
      } catch (StoreException e) {
        assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_CORRUPTED);
      }
    }
  }

  @ParameterizedTest(name = "seed={0}")
  @ValueSource(longs = {1, 2})
  void randomCommits_roundTrip(long seed) {
    var random = new Random(seed);
    for (int i = 0; i < 2_000; i++) {
      long revision = 1 + (random.nextLong() >>> 12);
      long previous = revision - 1 - (random.nextLong() >>> 1) % revision;
      List<Write> writes = new ArrayList<>();
      for (int w = random.nextInt(5); w > 0; w--) {
        writes.add(new Write(Key.wrap(RandomBytes.key(random, 200)), value(random)));
      }
      Commit commit =
          new Commit(
              revision, previous, random.nextLong(), new Provenance("id" + i, null, null), writes);
      assertThat(decode(revision, encode(commit))).isEqualTo(commit);
    }
  }

  private static LogRecord decode(long revision, byte[] record) {
    return LogRecordCodec.read(revision, ByteBuffer.wrap(record));
  }

  private static @Nullable Value value(Random random) {
    return switch (random.nextInt(3)) {
      case 0 -> null;
      case 1 -> Value.wrap(RandomBytes.key(random, 300), null);
      default -> Value.wrap(new byte[random.nextInt(2)], "text/plain");
    };
  }
}
