package io.varve.txn;

import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyCount;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import org.jspecify.annotations.Nullable;

/** The store as of one revision, with the writes of this transaction over it. */
public interface ReadView {
  Revision readRevision();

  /** Returns the point at which another read finds the same state, own writes excluded. */
  default ReadPoint.AtRevision readPoint() {
    return new ReadPoint.AtRevision(readRevision());
  }

  /**
   * Returns the entry of {@code key}, or null. An own write has {@link Revision#ZERO}, since its
   * revision is not known before the commit. Throws {@code KEY_TOO_LARGE}.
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

  /** Returns the first entries of {@code range}; own writes are included as in {@link #get}. */
  ScanPage scan(KeyRange range, ScanOptions options);

  /** Counts the first keys of {@code range}, about {@code limit} of them, own writes included. */
  KeyCount count(KeyRange range, long limit);

  /**
   * Whether a key of {@code range} was put or deleted after {@code since}, or by this transaction.
   * Throws REVISION_PRUNED if none is found and {@code since} can no longer be read, REVISION_LOST
   * and REVISION_IN_FUTURE.
   */
  boolean hasChanged(KeyRange range, Revision since);
}
