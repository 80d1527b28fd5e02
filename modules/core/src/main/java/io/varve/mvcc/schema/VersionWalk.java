package io.varve.mvcc.schema;

import io.varve.log.codec.VersionValueCodec;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.storage.MeteredIterator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Visits the flushed versions of a range by key, and newest first. It works in steps, between which
 * it holds no resources of the engine. Used by one thread.
 */
public final class VersionWalk {
  private static final int VERSIONS_PER_STEP = 100_000;

  /**
   * A stored version.
   *
   * @param successor the revision of the next newer stored version, or {@link Long#MAX_VALUE}
   * @param bytes the size of its row
   */
  public record Version(Key key, long revision, long successor, boolean isDelete, long bytes) {
    public boolean isNewest() {
      return successor == Long.MAX_VALUE;
    }
  }

  private final VersionTables tables;
  private final KeyRange range;
  private byte[] next;
  private @Nullable Version last;

  public VersionWalk(VersionTables tables, KeyRange range) {
    this.tables = tables;
    this.range = range;
    this.next = VersionedKeyCodec.lowerBound(range);
  }

  /** Visits all versions that are left. */
  public void forEach(Consumer<Version> visitor) {
    while (step(visitor)) {}
  }

  /** Visits the next versions. Returns whether another step must follow. */
  public boolean step(Consumer<Version> visitor) {
    try (var rows = new MeteredIterator(tables.iterateAll(range))) {
      rows.seek(next);
      for (int count = 0; rows.valid(); count++, rows.next()) {
        next = rows.key();
        if (count == VERSIONS_PER_STEP || (count > 0 && rows.isStepFull())) {
          return true;
        }
        Key key = VersionedKeyCodec.key(next);
        last =
            new Version(
                key,
                VersionedKeyCodec.revision(next),
                last != null && last.key.equals(key) ? last.revision : Long.MAX_VALUE,
                VersionValueCodec.isTombstone(rows.value(VersionValueCodec.HEAD_BYTES)),
                (long) next.length + rows.valueBytes());
        visitor.accept(last);
      }
      return false;
    }
  }
}
