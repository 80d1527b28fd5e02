package io.varve.cli.formats;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.client.VarveEntry;
import io.varve.client.VarveKey;
import io.varve.client.VarveOperation;
import io.varve.client.VarveValue;
import io.varve.client.internal.TextReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Exports random entries, and reads them again. */
final class EntryFormatTest {
  private static final List<String> PIECES =
      List.of(
          ",",
          ";",
          "\t",
          "\n",
          "\r",
          "\"",
          " ",
          "=",
          "-",
          "1",
          "#",
          "\\",
          "\0",
          "\033",
          "é",
          "\uFEFF",
          "\uD83D\uDC00",
          "base64:",
          "key",
          "value",
          "done: 1 entries");

  static LongStream seeds() {
    return LongStream.range(0, 50);
  }

  private static byte[] bytes(Random random, int minPieces) {
    if (random.nextInt(8) == 0) {
      return new byte[] {(byte) random.nextInt(), (byte) random.nextInt()};
    }
    return random
        .ints(random.nextInt(minPieces, 5), 0, PIECES.size())
        .mapToObj(PIECES::get)
        .collect(Collectors.joining())
        .getBytes(UTF_8);
  }

  private static VarveEntry entry(Random random) {
    String type = random.nextBoolean() ? null : List.of("", "=a", "a/b; c").get(random.nextInt(3));
    Instant expiry = random.nextBoolean() ? null : Instant.ofEpochMilli(random.nextLong(1L << 42));
    VarveValue value = VarveValue.of(bytes(random, 0), type).expiringAt(expiry);
    return new VarveEntry(VarveKey.of(bytes(random, 1)), value, 1, "");
  }

  private static List<VarveEntry> entries(Random random, long count) {
    Set<VarveKey> keys = new HashSet<>();
    return Stream.generate(() -> entry(random))
        .filter(e -> keys.add(e.key()))
        .limit(count)
        .toList();
  }

  private static String export(EntryFormat format, List<VarveEntry> entries) {
    return entries.stream()
        .map(format::write)
        .collect(Collectors.joining("", format.header(), format.endMark(entries.size())));
  }

  private static List<VarveOperation.Put> read(EntryFormat format, String file) throws IOException {
    var text = new TextReader(new ByteArrayInputStream(file.getBytes(UTF_8)), "file");
    return format.read(text, new SkippedEntries(100, 100, false), true).stream().toList();
  }

  @ParameterizedTest(name = "seed={0}")
  @MethodSource("seeds")
  void export_isImportedExactly_alsoWithAByteOrderMark(long seed) throws IOException {
    var random = new Random(seed);
    List<VarveEntry> entries = entries(random, seed * 4);
    var puts =
        entries.stream().map(each -> new VarveOperation.Put(each.key(), each.value())).toList();

    for (EntryFormat format : List.of(EntryFormat.CSV, EntryFormat.NDJSON)) {
      assertThat(read(format, export(format, entries))).isEqualTo(puts);
      assertThat(read(format, '\uFEFF' + export(format, entries))).isEqualTo(puts);
    }
  }

  @ParameterizedTest(name = "seed={0}")
  @MethodSource("seeds")
  void csvExport_cutAnywhereAfterItsHeader_isRefused(long seed) {
    var random = new Random(seed);
    String file = export(EntryFormat.CSV, entries(random, 3));

    for (int end = EntryFormat.CSV.header().length(); end < file.length(); end++) {
      String cut = file.substring(0, end);
      assertThatThrownBy(() -> read(EntryFormat.CSV, cut), "cut at %s", end)
          .isInstanceOf(RuntimeException.class);
    }
  }
}
