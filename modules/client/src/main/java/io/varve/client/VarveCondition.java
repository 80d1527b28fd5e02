package io.varve.client;

/**
 * A condition of a {@link ConditionalTransaction}. If all of them hold, its first list of
 * operations runs.
 */
public sealed interface VarveCondition {
  /** The key exists. */
  static VarveCondition exists(String key) {
    return new Exists(VarveKey.of(key), true);
  }

  /** The key does not exist. */
  static VarveCondition absent(String key) {
    return new Exists(VarveKey.of(key), false);
  }

  /** The key exists, and the revision that wrote it satisfies the comparison. */
  static VarveCondition revision(String key, VarveComparison comparison, long revision) {
    return new OfRevision(VarveKey.of(key), comparison, revision);
  }

  /**
   * The key exists, and its bytes satisfy the comparison with the UTF-8 form of {@code text}. As
   * bytes, "9" is above "100": compare numbers with {@link #number}.
   */
  static VarveCondition value(String key, VarveComparison comparison, String text) {
    return new OfValue(VarveKey.of(key), comparison, VarveValue.text(text));
  }

  /**
   * The decimal integer that the key holds satisfies the comparison; a key that does not exist
   * counts as 0. For any other value the transaction fails with {@code NOT_A_NUMBER}.
   */
  static VarveCondition number(String key, VarveComparison comparison, long number) {
    return new OfNumber(VarveKey.of(key), comparison, number);
  }

  /** The entry has not changed since it was read. */
  static VarveCondition unchanged(VarveEntry entry) {
    return new OfRevision(entry.key(), VarveComparison.EQ, entry.revision());
  }

  /** The number of keys in a range satisfies the comparison. */
  static VarveCondition count(Scan range, VarveComparison comparison, long keys) {
    return new OfCount(range, comparison, keys);
  }

  /** No key of a range was put or deleted after a revision. */
  static VarveCondition unchangedSince(Scan range, long revision) {
    return new Unchanged(range, revision);
  }

  /** Whether the key exists. */
  record Exists(VarveKey key, boolean exists) implements VarveCondition {}

  /** Compares the revision that wrote the key. */
  record OfRevision(VarveKey key, VarveComparison comparison, long revision)
      implements VarveCondition {}

  /** Compares the bytes of the value; the content type does not matter. */
  record OfValue(VarveKey key, VarveComparison comparison, VarveValue value)
      implements VarveCondition {}

  /** Compares the value as a decimal integer. */
  record OfNumber(VarveKey key, VarveComparison comparison, long number)
      implements VarveCondition {}

  /** Compares the number of keys in a range. */
  record OfCount(Scan range, VarveComparison comparison, long keys) implements VarveCondition {}

  /** Whether the keys of a range are unchanged since a revision. */
  record Unchanged(Scan range, long revision) implements VarveCondition {}
}
