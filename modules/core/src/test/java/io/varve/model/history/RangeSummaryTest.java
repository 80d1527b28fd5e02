package io.varve.model.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RangeSummaryTest {
  private final Random random = new Random(1);

  @ParameterizedTest
  @ValueSource(
      strings = {"%2$s", "shop/%2$s", "shop/cart/%2$s", "team-%s/%s/cart", "shop/conf%s:%s"})
  void safePoints_ofManyPrunes_areBounded_coverPrunedKeys_andSkipAQuietPrefix(String form) {
    SafePoints all = SafePoints.NONE.raise(KeyRange.ALL, 1);
    Map<Key, Long> removed = new HashMap<>();
    for (long revision = 2; revision < 7; revision++) {
      var prune = new SafePointSummary(RangeMap.of(0));
      for (Key key :
          Stream.generate(
                  () ->
                      Key.of(
                          form.formatted(random.nextInt(50), Long.toHexString(random.nextLong()))))
              .limit(10_000)
              .sorted()
              .toList()) {
        prune.add(key, revision);
        removed.put(key, revision);
      }
      all = all.raise(prune.toSafePoints()).bounded(RangeMap.of(0));
    }

    RangeMap<Long> byKey = all.byKey();
    assertThat(byKey.parts()).hasSizeLessThanOrEqualTo(RangeSummary.MAX_BOUNDS);
    assertThat(removed.entrySet()).allMatch(one -> byKey.get(one.getKey()) >= one.getValue());
    for (String quiet : List.of("config/", "shop/config/", "team-7/config/")) {
      assertThat(all.highest(KeyRange.prefix(Key.of(quiet)))).as(quiet).isOne();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 200})
  void safePoints_ofBusyNeighbors_stayOutOfAPrefixWithItsOwnRule(int sharedBytes) {
    String folder = "k".repeat(sharedBytes) + "/";
    KeyRange kept = KeyRange.prefix(Key.of(folder + "1340"));
    RangeMap<Boolean> rules = RangeMap.of(false).update(kept, _ -> true);
    List<Key> busy =
        IntStream.range(0, 20_000)
            .mapToObj(i -> Key.of(folder + i))
            .filter(key -> !kept.contains(key))
            .sorted()
            .toList();
    var prune = new SafePointSummary(rules);
    busy.forEach(key -> prune.add(key, 33));

    SafePoints all = SafePoints.NONE.raise(kept, 22).raise(prune.toSafePoints()).bounded(rules);

    assertThat(all.lowest(kept)).isEqualTo(22);
    assertThat(all.highest(kept)).isEqualTo(22);
    assertThat(busy).allMatch(key -> all.byKey().get(key) == 33);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 12, 200})
  void sums_ofExtremeKeys_stayInTheRangesOfTheirKeys(int maxBytes) {
    List<Key> keys = Stream.generate(() -> extremeKey(maxBytes)).limit(20_000).sorted().toList();
    RangeSummary summary = RangeSummary.ofSums();
    keys.forEach(key -> summary.add(key, 1));

    RangeMap<Long> sums = summary.toMap();
    long[] counted = new long[sums.parts().size()];
    keys.forEach(key -> counted[sums.indexOf(key)]++);
    assertThat(sums).isEqualTo(sums.withValues(i -> counted[i]));
  }

  private Key extremeKey(int maxBytes) {
    byte[] choices = {0, 1, '/', (byte) 0xFF};
    byte[] bytes = new byte[1 + random.nextInt(maxBytes)];
    Arrays.fill(bytes, choices[random.nextInt(choices.length)]);
    for (int i = Math.max(0, bytes.length - 8); i < bytes.length; i++) {
      bytes[i] = choices[random.nextInt(choices.length)];
    }
    return Key.wrap(bytes);
  }
}
