package io.varve.txn.ops;

import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.Value;
import io.varve.txn.DecimalValue;
import io.varve.txn.WriteView;
import io.varve.txn.coordination.CoordinationStep;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A condition that a conditional transaction checks before it acts. */
public sealed interface Condition {
  /** The keys that this condition depends on. */
  KeyRange range();

  /** Whether this condition holds in {@code view}. */
  boolean holds(WriteView view);

  /** A condition on one key. */
  sealed interface OfKey extends Condition {
    Key key();

    /** Whether this condition holds for the entry of the key, null if there is none. */
    boolean holds(@Nullable Entry current);

    @Override
    default KeyRange range() {
      return KeyRange.single(key());
    }

    @Override
    default boolean holds(WriteView view) {
      return holds(view.get(key()));
    }
  }

  /** Checks whether a key exists, or whether it is missing. */
  record Exists(Key key, boolean exists) implements OfKey {
    @Override
    public boolean holds(@Nullable Entry current) {
      return (current != null) == exists;
    }
  }

  /** Compares the revision that last wrote a key; a missing key has revision 0. */
  record OfRevision(Key key, Comparison comparison, long revision) implements OfKey {
    @Override
    public boolean holds(@Nullable Entry current) {
      long there = current == null ? 0 : current.revision().value();
      return comparison.holds(Long.compare(there, revision));
    }
  }

  /**
   * Compares the value of a key, as unsigned bytes. A missing key has no value, so only {@code NE}
   * holds for it.
   */
  record OfValue(Key key, Comparison comparison, Value value) implements OfKey {
    @Override
    public boolean holds(@Nullable Entry current) {
      if (current == null) {
        return comparison == Comparison.NE;
      }
      return comparison.holds(Arrays.compareUnsigned(current.value().array(), value.array()));
    }
  }

  /**
   * Compares the value of a key as a decimal integer; a missing key counts as 0. Throws
   * NOT_A_NUMBER for any other value.
   */
  record OfNumber(Key key, Comparison comparison, long number) implements OfKey {
    @Override
    public boolean holds(@Nullable Entry current) {
      return comparison.holds(Long.compare(DecimalValue.of(current), number));
    }
  }

  /** Compares the number of keys in a range. Counts only as many keys as the comparison needs. */
  record OfCount(KeyRange range, Comparison comparison, long count) implements Condition {
    @Override
    public boolean holds(WriteView view) {
      long found = view.countUpTo(range, count + 1).keys();
      return comparison.holds(Long.compare(found, count));
    }
  }

  /** Checks that no key of a range was put or deleted after a revision. */
  record Unchanged(KeyRange range, Revision revision) implements Condition {
    @Override
    public boolean holds(WriteView view) {
      return !view.hasChanged(range, revision);
    }
  }

  /** Checks that a lock is held with a token, now and until the commit. */
  record Fenced(CoordinationStep.Fence fence) implements Condition {
    @Override
    public KeyRange range() {
      return KeyRange.single(fence.name().key());
    }

    @Override
    public boolean holds(WriteView view) {
      return view.tryStep(fence);
    }
  }
}
