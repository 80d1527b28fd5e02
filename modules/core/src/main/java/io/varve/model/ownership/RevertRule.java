package io.varve.model.ownership;

import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.Value;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How a revert treats keys. The owner of a range may have its own rule, such as the etcd API, which
 * stores a counter with each value. Implementations are thread-safe.
 */
public interface RevertRule {
  /** The rule for keys without an owner. */
  RevertRule DEFAULT = new RevertRule() {};

  /**
   * Throws if a revision that a user has named may belong to another store.
   *
   * @param current reads the newest state
   */
  default void requireOwnRevision(Revision named, Function<Key, @Nullable Entry> current) {}

  /** Returns the rows of the owner's bookkeeping, which a revert does not even read. */
  default KeyRanges bookkeeping() {
    return KeyRanges.NONE;
  }

  /**
   * Whether the key belongs to a lease, given its value or its absence. A revert does not change
   * such a key, but counts it.
   */
  default boolean isHeld(Key key, @Nullable Value value) {
    return false;
  }

  /** Whether two values of a key mean the same, so that a revert need not write. */
  default boolean isSame(Value one, Value other) {
    return one.equals(other);
  }

  /**
   * Returns the value that a revert writes to restore {@code earlier}. {@code current} is null if
   * the key does not exist.
   */
  default Value restore(Value earlier, @Nullable Entry current) {
    return earlier;
  }

  /**
   * Returns the check of one revert.
   *
   * @param current reads the newest entries of a range, lazily
   */
  default SafetyCheck newSafetyCheck(Function<KeyRange, Stream<Entry>> current) {
    return SafetyCheck.NONE;
  }

  /** Finds the earlier values that would harm the program which uses them. Used by one thread. */
  interface SafetyCheck {
    SafetyCheck NONE = (_, _, _) -> null;

    /** Returns the danger and its remedy, or null. {@code now} is null if the key is absent. */
    @Nullable String dangerOf(Key key, Value earlier, @Nullable Value now);
  }
}
