package io.varve.txn;

import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyCount;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import org.jspecify.annotations.Nullable;

/** A view of the store at one revision, which also shows the writes of this transaction. */
public interface ReadView {
  Revision readRevision();

  /**
   * Returns the point at which another read finds the same state, without the writes of this
   * transaction.
   */
  default ReadPoint.AtRevision readPoint() {
    return new ReadPoint.AtRevision(readRevision());
  }

  /**
   * Returns the entry of {@code key}, or null. A write of this transaction has the revision {@link
   * Revision#ZERO}, since its revision is not known before the commit. Throws {@code
   * KEY_TOO_LARGE}.
   */
  @Nullable Entry get(Key key);

  /**
   * Reads like {@link #get}, with the same conflicts, but the value has only its expiry. Tells
   * whether a key exists, and its revision, without copying a large value.
   */
  default @Nullable Entry head(Key key) {
    Entry entry = get(key);
    return entry == null ? null : new Entry(key, entry.value().expiryOnly(), entry.revision());
  }

  /**
   * Returns the first entries of {@code range}; the writes of this transaction are included as in
   * {@link #get}.
   */
  ScanPage scan(KeyRange range, ScanOptions options);

  /**
   * Counts the first keys of {@code range}, about {@code limit} of them, including the writes of
   * this transaction.
   */
  KeyCount count(KeyRange range, long limit);

  /** Repeats {@link #count} until it has found {@code limit} keys or more, or the range ends. */
  default KeyCount countUpTo(KeyRange range, long limit) {
    long keys = 0;
    KeyRange rest = range;
    while (rest != null && keys < limit) {
      KeyCount part = count(rest, limit - keys);
      keys += part.keys();
      rest = part.rest();
    }
    return new KeyCount(keys, rest);
  }

  /**
   * Whether a key of {@code range} was put or deleted after {@code since}, or by this transaction.
   * Throws REVISION_PRUNED if no change is found and {@code since} can no longer be read,
   * REVISION_LOST and REVISION_IN_FUTURE.
   */
  boolean hasChanged(KeyRange range, Revision since);
}
