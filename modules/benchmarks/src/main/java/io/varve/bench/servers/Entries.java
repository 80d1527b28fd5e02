package io.varve.bench.servers;

import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * The keys and values that every server gets. Each value begins with its key, so that a response
 * with the value of another key is noticed.
 */
final class Entries {
  static final int KEY_BYTES = 12;
  static final int ACCOUNTS = 20_000;

  private static final int POOL_BYTES = 1 << 16;

  private final List<String> keys;
  private final int valueBytes;

  /** Values are pieces of this random text, so that they differ and are cheap to make. */
  private final String pool;

  Entries(int keys, int valueBytes) {
    this.keys =
        IntStream.range(0, keys).mapToObj(i -> String.format(Locale.ROOT, "key%09d", i)).toList();
    this.valueBytes = valueBytes;
    byte[] random = new byte[POOL_BYTES + valueBytes];
    new SplittableRandom(1).nextBytes(random);
    this.pool = Base64.getUrlEncoder().encodeToString(random);
  }

  /** Returns every key with a value, and the accounts. */
  Map<String, String> all() {
    Map<String, String> all = new TreeMap<>();
    keys.forEach(key -> all.put(key, randomValue(key)));
    IntStream.range(0, ACCOUNTS).forEach(i -> all.put("acct" + i, "1000"));
    return all;
  }

  String randomKey() {
    return keys.get(ThreadLocalRandom.current().nextInt(keys.size()));
  }

  String randomValue(String key) {
    int start = ThreadLocalRandom.current().nextInt(POOL_BYTES);
    return key + pool.substring(start, start + valueBytes - KEY_BYTES);
  }

  /** Throws unless {@code value} is complete and belongs to {@code key}. */
  void check(String key, String value) {
    if (value.length() != valueBytes || !value.startsWith(key)) {
      throw new IllegalStateException("The server returned a wrong value for " + key + ".");
    }
  }
}
