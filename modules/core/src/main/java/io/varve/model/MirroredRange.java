package io.varve.model;

/**
 * A range that is mirrored from another store; only the mirror may write there.
 *
 * @param mirror the name of the mirror
 * @param prefix the prefix of all keys of the range
 * @param source the prefix of these keys in the other store
 */
public record MirroredRange(String mirror, Key prefix, Key source) {
  /** Whether a key can lie in both ranges. */
  public boolean overlaps(MirroredRange other) {
    return prefix.startsWith(other.prefix) || other.prefix.startsWith(prefix);
  }
}
