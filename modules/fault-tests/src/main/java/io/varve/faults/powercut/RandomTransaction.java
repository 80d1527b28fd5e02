package io.varve.faults.powercut;

import io.varve.faults.cluster.Api;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.random.RandomGenerator;

/**
 * A transaction of random puts and deletes, usually a few. It also puts a marker, a key that no
 * other transaction writes. So the markers in a store tell what all other keys must be.
 */
record RandomTransaction(String marker, List<Change> changes) {
  static final String MARKER_PREFIX = "marker/";

  private static final int KEYS_PER_WRITER = 100;

  /** A large transaction writes three quarters of these keys, so that the store packs it. */
  private static final int KEYS_OF_LARGE = 3_200;

  private static final int LARGE_ONE_IN = 40;

  /** A change of the keys of one writer. */
  sealed interface Change {}

  /** Puts a value that follows from a seed. */
  record Put(String key, int valueBytes, long seed) implements Change {
    String value() {
      byte[] bytes = new byte[valueBytes / 2];
      new SplittableRandom(seed).nextBytes(bytes);
      return HexFormat.of().formatHex(bytes);
    }

    /** Whether the key gets an expiry, which no run reaches. */
    boolean expires() {
      return seed % 5 == 0;
    }
  }

  record Delete(String key) implements Change {}

  record DeleteRange(String prefix) implements Change {}

  /** Returns a transaction on the keys of a writer, which conflicts with no other writer. */
  static RandomTransaction of(long number, int writer, RandomGenerator random) {
    String prefix = "data/" + writer + "/";
    List<Change> changes = new ArrayList<>();
    if (random.nextInt(30) == 0) {
      changes.add(new DeleteRange(prefix + random.nextInt(10)));
    }
    boolean isLarge = random.nextInt(LARGE_ONE_IN) == 0;
    int slots = isLarge ? KEYS_OF_LARGE : KEYS_PER_WRITER;
    int keys = isLarge ? slots * 3 / 4 : random.nextInt(2, 6);
    int bytesOfLarge = random.nextBoolean() ? 40 : 1_200; // the latter takes several Raft entries
    for (int slot : random.ints(0, slots).distinct().limit(keys).toArray()) {
      String key = prefix + slot;
      changes.add(
          random.nextInt(7) == 0
              ? new Delete(key)
              : new Put(key, isLarge ? bytesOfLarge : valueBytes(random), random.nextLong()));
    }
    return new RandomTransaction(MARKER_PREFIX + number, List.copyOf(changes));
  }

  /** Most values are small; some span many pages, and a few are larger than a log segment. */
  private static int valueBytes(RandomGenerator random) {
    int rank = random.nextInt(1000);
    if (rank < 900) {
      return rank < 550 ? 40 : 900;
    }
    if (rank < 999) {
      return rank < 988 ? 9_000 : 90_000;
    }
    return 1_200_000;
  }

  /** Returns the body of a request to {@code /v1/txn}. */
  String toJson() {
    StringJoiner operations = new StringJoiner(",", "{\"success\":[", "]}");
    for (Change change : changes) {
      operations.add(
          switch (change) {
            case Put put -> Api.putJson(put.key(), put.value(), put.expires());
            case Delete(String key) -> Api.deleteJson(key);
            case DeleteRange(String prefix) -> "{\"deleteRange\":{\"prefix\":\"" + prefix + "\"}}";
          });
    }
    return operations.add(Api.putJson(marker, "1", false)).toString();
  }
}
