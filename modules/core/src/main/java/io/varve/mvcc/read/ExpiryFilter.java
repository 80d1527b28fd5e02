package io.varve.mvcc.read;

import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.Value;
import io.varve.mvcc.expiry.Expiry;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Hides the versions that have expired at the read time of a snapshot.
 *
 * @param listener receives the expiry of each version that is read and has yet to expire
 */
record ExpiryFilter(long timeMs, Consumer<Expiry> listener) {
  /** Hides nothing, and reports nothing. */
  static final ExpiryFilter NONE = new ExpiryFilter(Value.NEVER, _ -> {});

  boolean hides(Value value) {
    return value.isExpiredAt(timeMs);
  }

  /** Returns {@code stored} and reports its expiry, or returns null if it is hidden. */
  @Nullable Entry read(@Nullable Entry stored) {
    if (stored == null || hides(stored.value())) {
      return null;
    }
    noteRead(stored.key(), stored.revision().value(), stored.value());
    return stored;
  }

  void noteRead(Key key, long revision, Value value) {
    if (timeMs != Value.NEVER && value.expiresAtMs() != Value.NEVER) {
      listener.accept(new Expiry(value.expiresAtMs(), new Revision(revision), key));
    }
  }
}
