package io.varve.client;

/**
 * What an erasure removes. Immutable.
 *
 * @param key a key, or a prefix
 * @param isPrefix whether all keys that begin with {@code key} are meant
 * @param all whether the current values are erased too, by deleting the keys first
 */
public record EraseOptions(VarveKey key, boolean isPrefix, boolean all) {
  /** Erases the old versions of one key. */
  public static EraseOptions key(String key) {
    return new EraseOptions(VarveKey.of(key), false, false);
  }

  /** Erases the old versions of all keys with a prefix. */
  public static EraseOptions prefix(String prefix) {
    return new EraseOptions(VarveKey.of(prefix), true, false);
  }

  /** Returns these options for the current values too. */
  public EraseOptions withCurrentValues() {
    return new EraseOptions(key, isPrefix, true);
  }
}
