package io.varve.log.codec;

import static io.varve.log.codec.TestCommits.encode;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.LogRecord;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.MirroredRange;
import io.varve.model.Revision;
import io.varve.model.StoreFailure;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.Cutoff;
import io.varve.model.history.Hold;
import io.varve.model.history.PruneOrder;
import io.varve.model.history.Retention;
import io.varve.model.history.RetentionPolicy;
import io.varve.model.history.RetentionState;
import io.varve.model.history.SafePoints;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests for {@link MetadataRecordCodec}. The bytes are on disk: never change an expected value. */
final class MetadataRecordCodecTest {
  private static final long REVISION = 258;
  private static final String ID = "00000000000000ff";

  private static final Map<String, LogRecord> GOLDEN =
      Map.of(
          "020000000000000005" + "03" + "00000000000000ff" + "00",
          new LogRecord.HoldChange(REVISION, 255, 5, ID, null),
          "020000000000000005" + "03" + "00000000000000ff" + "01" + held(),
          new LogRecord.HoldChange(REVISION, 255, 5, ID, hold(null)),
          "020000000000000005" + "03" + "00000000000000ff" + "02" + held() + "c3bc",
          new LogRecord.HoldChange(REVISION, 255, 5, ID, hold("ü")),
          "030000000000000005" + "01" + "0102ff",
          new LogRecord.PageTokenSecret(REVISION, 257, 5, new byte[] {1, 2, -1}),
          "040000000000000005" + "01" + "03" + "80dd db01".replace(" ", ""),
          new LogRecord.RetentionChange(REVISION, 257, 5, new Retention(3, Duration.ofHours(1))),
          "070000000000000005" + "01" + "00" + "000000016d" + "00000002612f" + "0000000173",
          new LogRecord.MirrorsChange(
              REVISION, 257, 5, List.of(new MirroredRange("m", Key.of("a/"), Key.of("s"))), null),
          "070000000000000005" + "01" + "016d",
          new LogRecord.MirrorsChange(REVISION, 257, 5, List.of(), "m"),
          "020000000000000005" + "03" + "00000000000000ff" + "05" + held() + "01" + "0161" + "0162",
          new LogRecord.HoldChange(REVISION, 255, 5, ID, partialHold()),
          "080000000000000005"
              + "01"
              + "030065"
              + "01"
              + "0161"
              + "0008"
              + "03"
              + "000004000000"
              + "03"
              + "00016100"
              + "0161016205"
              + "01620000"
              + "01"
              + "02"
              + "0161"
              + "0101610162"
              + "010506",
          new LogRecord.RetentionStateChange(REVISION, 257, 5, state()));

  private static KeyRanges keys() {
    return KeyRanges.of(List.of(KeyRange.prefix(Key.of("a"))));
  }

  private static Hold partialHold() {
    Hold whole = hold(null);
    return new Hold(ID, whole.revision(), keys(), null, whole.createdAt(), whole.expiresAt());
  }

  private static RetentionState state() {
    var rule = new RetentionPolicy.Rule(Key.of("a"), null, Duration.ofMillis(7));
    return new RetentionState(
            new RetentionPolicy(2, null, 100L, List.of(rule)),
            List.of(),
            SafePoints.NONE,
            List.of())
        .with(List.of(Cutoff.NONE, new Cutoff(4, 0), Cutoff.NONE))
        .with(new PruneOrder(2, Key.of("a"), keys(), 1, 5, 6));
  }

  private static String held() {
    return "0000000000000007" + "00000000000003e8" + "00000000000007d0";
  }

  private static Hold hold(@Nullable String label) {
    return new Hold(
        ID, new Revision(7), label, Instant.ofEpochMilli(1_000), Instant.ofEpochMilli(2_000));
  }

  @Test
  void encoding_equalsTheGoldenBytes() {
    GOLDEN.forEach(
        (hex, logged) -> {
          byte[] bytes = encode(logged);
          assertThat(HexFormat.of().formatHex(bytes)).isEqualTo(hex);
          assertThat(LogRecordCodec.read(REVISION, ByteBuffer.wrap(bytes))).isEqualTo(logged);
        });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "05000000000000000501" + "00", // unknown kind
        "02000000000000000501" + "00000000000000ff" + "03", // unknown flags
        "02000000000000000501" + "00000000000000ff" + "0000", // released, and bytes behind it
        "02000000000000000501" + "00000000000000ff" + "01" + "ffffffffffffffff", // cut short
        "02000000000000000501"
            + "00000000000000ff01ffffffffffffffff00000000000003e800000000000007d0", // revision -1
        "07000000000000000501" + "026d", // the name is cut short
        "07000000000000000501" + "00" + "000000016d", // a range without prefixes
        "07000000000000000501" + "00" + "ffffffff", // a negative length
        "03000000000000000501", // an empty secret
        "04000000000000000501" + "0000", // no version is kept
        "04000000000000000501" + "ffffffff7f00", // more versions than fit
        "04000000000000000501" + "010000" // bytes behind it
      })
  void read_damagedRecord_reportsCorruption(String hex) {
    ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(hex));
    StoreFailure.expect(ErrorCode.STORAGE_CORRUPTED, () -> LogRecordCodec.read(REVISION, bytes));
  }

  @Test
  void read_truncatedHoldChange_reportsCorruption() {
    byte[] whole = encode(new LogRecord.HoldChange(REVISION, 255, 5, ID, hold(null)));
    for (int length = 0; length < whole.length; length++) {
      ByteBuffer part = ByteBuffer.wrap(Arrays.copyOf(whole, length));
      StoreFailure.expect(ErrorCode.STORAGE_CORRUPTED, () -> LogRecordCodec.read(REVISION, part));
    }
  }

  @ParameterizedTest(name = "seed={0}")
  @ValueSource(longs = {1, 2})
  void read_randomDamage_givesAPlausibleRecordOrReportsCorruption(long seed) {
    Random random = new Random(seed);
    List<LogRecord> sound = List.copyOf(GOLDEN.values());
    for (int i = 0; i < 20_000; i++) {
      byte[] bytes = encode(sound.get(random.nextInt(sound.size())));
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
      try {
        assertThat(LogRecordCodec.read(REVISION, ByteBuffer.wrap(bytes)).previous())
            .isBetween(0L, REVISION - 1);
      } catch (StoreException e) {
        assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_CORRUPTED);
      }
    }
  }
}
