package io.varve.mvcc.prune;

import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.Value;
import io.varve.mvcc.expiry.Expiry;
import io.varve.mvcc.schema.VersionedKeyCodec;
import java.util.ArrayList;
import java.util.List;

/** The versions that prune will remove with one ingestion. Used by one thread. */
final class PendingRemovals {
  /** Heap that a row takes beside its bytes, or an expiry beside its key. */
  private static final int OVERHEAD_BYTES = 48;

  private final List<byte[]> rows = new ArrayList<>();
  private final List<Expiry> expiries = new ArrayList<>();
  private long versionBytes;
  private long heapBytes;

  /**
   * Adds a version of {@code key}. Rows must rise from call to call.
   *
   * @param bytes the size of the row and its value
   */
  void add(Key key, byte[] row, long bytes, long expiresAtMs) {
    rows.add(row);
    versionBytes += bytes;
    heapBytes += row.length + OVERHEAD_BYTES;
    if (expiresAtMs != Value.NEVER) {
      expiries.add(new Expiry(expiresAtMs, new Revision(VersionedKeyCodec.revision(row)), key));
      heapBytes += OVERHEAD_BYTES;
    }
  }

  /**
   * Adds the tombstone of a key at index {@code count}. All rows that were added from that index on
   * must be older versions of the same key.
   */
  void addTombstone(int count, byte[] row) {
    rows.add(count, row);
    versionBytes += row.length + 1;
    heapBytes += row.length + OVERHEAD_BYTES;
  }

  int count() {
    return rows.size();
  }

  /** The rows, sorted. */
  List<byte[]> rows() {
    return rows;
  }

  /** The rows of the expiry table that are removed together with the versions. */
  List<Expiry> expiries() {
    return expiries;
  }

  /** The range of rows, and their bytes, that a compaction can free after the removal. */
  GarbageCompactor.Range range() {
    return rows.isEmpty()
        ? GarbageCompactor.Range.NONE
        : new GarbageCompactor.Range(versionBytes, rows.getFirst(), rows.getLast());
  }

  /** The heap that this takes, estimated. */
  long heapBytes() {
    return heapBytes;
  }
}
