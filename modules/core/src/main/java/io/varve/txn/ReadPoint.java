package io.varve.txn;

import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.Value;
import io.varve.model.history.TagName;
import java.time.Instant;

/** The state of the store that a read asks for. */
public sealed interface ReadPoint {
  /** The newest visible state. */
  ReadPoint LATEST = new Latest();

  /** The newest visible state, with the expired keys that are not deleted yet. */
  ReadPoint STORED = new Stored();

  /** The newest visible state, without the keys that have expired. */
  record Latest() implements ReadPoint {}

  /** The newest visible state, with the expired keys that are not deleted yet. */
  record Stored() implements ReadPoint {}

  /** The state at a revision, without the keys that have expired at {@code readTimeMs}. */
  record AtRevision(Revision revision, long readTimeMs) implements ReadPoint {
    /**
     * Creates a read point for all keys that are stored at {@code revision}, including expired
     * keys.
     */
    public AtRevision(Revision revision) {
      this(revision, Value.NEVER);
    }
  }

  /** The state after the last commit at or before a time, without the keys expired by then. */
  record AtTime(Instant time) implements ReadPoint {}

  /** The revision of the tag that has this name for all keys of {@code range}. */
  record AtTag(TagName name, KeyRange range) implements ReadPoint {}
}
