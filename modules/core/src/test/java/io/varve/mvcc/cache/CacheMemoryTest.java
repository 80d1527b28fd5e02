package io.varve.mvcc.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.model.Key;
import io.varve.model.Value;
import io.varve.mvcc.schema.VersionTables.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests how a {@link ReadCache} takes memory, reuses it, and gives it back. */
final class CacheMemoryTest {
  private static final long MIB = 1 << 20;
  private static final Key KEY = Key.of("k");

  private static ReadCache cacheOf(long bytes) {
    return new ReadCache(new CacheLimits(bytes, null));
  }

  private static void addOthers(ReadCache cache, String prefix, long bytes) {
    Value value = Value.wrap(new byte[1_000], null);
    for (int i = 0; i < bytes / value.length(); i++) {
      cache.replace(Key.of(prefix + i), 1, value, true);
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void anySequenceOfWritesAndSizes_neverShowsAnotherVersion() {
    var random = new Random(1);
    Map<Key, Version> model = new HashMap<>();
    int hits = 0;
    try (ReadCache cache = cacheOf(4 * MIB)) {
      for (int revision = 1; revision < 100_000; revision++) {
        Key key = Key.of("key/" + random.nextInt(random.nextBoolean() ? 300 : 20_000));
        if (revision % 5_000 == 0) {
          cache.resize(random.nextLong(-4 * MIB, 4 * MIB));
        } else if (random.nextBoolean()) {
          byte[] bytes = new byte[random.nextInt(random.nextInt(10) == 0 ? 9_000 : 300)];
          random.nextBytes(bytes);
          Value value = Value.wrap(bytes, "a/b").expiringAt(revision);
          var version = new Version(revision, random.nextInt(10) == 0 ? null : value);
          model.put(key, version);
          cache.replace(key, revision, version.value(), random.nextInt(4) > 0);
        } else if (cache.contains(key, false)) {
          Version last = model.getOrDefault(key, Version.ABSENT);
          var pointer =
              new Version(last.revision(), Value.renewal(last.revision(), last.revision()));
          assertThat(cache.get(key, Integer.MAX_VALUE))
              .isEqualTo(cache.contains(key, true) ? last : pointer);
          hits++;
        }
      }
      assertThat(cache.bytes()).isLessThanOrEqualTo(4 * MIB);
    }
    assertThat(hits).isGreaterThan(20_000);
  }

  @Test
  void evictedLargeValue_leavesItsPointer() {
    try (ReadCache cache = cacheOf(MIB)) {
      cache.replace(KEY, 7, Value.wrap(new byte[16_000], "a/b").expiringAt(99), true);
      assertThat(cache.contains(KEY, true)).isTrue();

      addOthers(cache, "other/", MIB * 3 / 2);

      assertThat(cache.get(KEY, Integer.MAX_VALUE)).isEqualTo(new Version(7, Value.renewal(7, 99)));
      assertThat(cache.contains(KEY, true)).isFalse();
      assertThat(cache.contains(KEY, false)).isTrue();
    }
  }

  @Test
  void readThatFollowsAPrefetch_isNoReuse() {
    Key reused = Key.of("reused");
    var version = new Version(1, Value.of("v"));
    try (ReadCache cache = cacheOf(MIB)) {
      cache.fill(KEY, cache.stamp(KEY), version, /* isAhead= */ true);
      cache.fill(reused, cache.stamp(reused), version, /* isAhead= */ false);
      assertThat(cache.get(KEY, Integer.MAX_VALUE)).isEqualTo(version);
      assertThat(cache.get(reused, Integer.MAX_VALUE)).isEqualTo(version);

      addOthers(cache, "other/", MIB * 3 / 2);

      assertThat(cache.contains(KEY, false)).isFalse();
      assertThat(cache.contains(reused, false)).isTrue();
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void shortageOfMemory_givesPagesBack_andSpareMemoryIsTakenAgain() throws IOException {
    var spare = new AtomicLong(200 * MIB);
    try (var cache = new ReadCache(new CacheLimits(200 * MIB, spare::get))) {
      addOthers(cache, "first/", 200 * MIB);
      long before = residentBytes();

      spare.set(-200 * MIB);

      await().until(() -> cache.bytes() <= 16 * MIB);
      assertThat(before - residentBytes()).isGreaterThan(165 * MIB);
      assertThat(cache.hasRoom()).isFalse();

      spare.set(200 * MIB);

      await().until(cache::hasRoom);
    }
  }

  private static long residentBytes() throws IOException {
    return Files.readAllLines(Path.of("/proc/self/status")).stream()
        .filter(line -> line.startsWith("RssAnon:"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
        .sum();
  }

  /** A read may still be running when its store closes. */
  @Test
  void closedCache_isEmpty_andStaysEmpty() {
    ReadCache cache = cacheOf(MIB);
    cache.replace(KEY, 1, Value.of("v"), true);

    cache.close();
    cache.replace(KEY, 2, Value.of("w"), true);

    assertThat(cache.get(KEY, Integer.MAX_VALUE)).isNull();
    assertThat(cache.bytes()).isZero();
  }
}
