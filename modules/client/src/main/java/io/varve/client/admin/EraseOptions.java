package io.varve.client.admin;

import io.varve.client.VarveKey;

/**
 * Selects the keys and the versions that {@link VarveAdmin#erase} removes. Immutable.
 *
 * @param key the key to erase, or the prefix of the keys to erase
 * @param isPrefix whether {@code key} is a prefix, so that all keys that begin with it are erased
 * @param all whether to erase the current values too, in which case the server deletes the keys
 *     first
 */
public record EraseOptions(VarveKey key, boolean isPrefix, boolean all) {
  /** Returns options that erase the old versions of one key, and keep its current value. */
  public static EraseOptions key(String key) {
    return new EraseOptions(VarveKey.of(key), false, false);
  }

  /**
   * Returns options that erase the old versions of all keys with a prefix, and keep their current
   * values.
   */
  public static EraseOptions prefix(String prefix) {
    return new EraseOptions(VarveKey.of(prefix), true, false);
  }

  /** Returns a copy of these options that also deletes the keys and erases their current values. */
  public EraseOptions withCurrentValues() {
    return new EraseOptions(key, isPrefix, true);
  }
}
