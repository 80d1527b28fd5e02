package io.varve.mvcc.flush;

import io.varve.model.KeyRange;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.ColumnFamily;
import io.varve.storage.SortedRowWriter;
import io.varve.storage.SstIngestion;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;

/**
 * The versions that a flush has ingested into the history before its commit point. If the flush
 * ends there, the log normally replays their commits, and the next flush writes the same rows
 * again.
 */
public final class PreparedVersions {
  private PreparedVersions() {}

  /** Records that an ingestion has versions up to {@code revision}, before its first version. */
  static void announce(StorageService storage, SortedRowWriter history, long revision) {
    mark(history, Math.max(revision, upTo(storage))); // a replay may flush in smaller parts
  }

  /** Removes the versions of lost commits. If there are any, this reads the whole history. */
  public static void discardAbove(StorageService storage, long recovered) {
    if (upTo(storage) <= recovered) {
      return;
    }
    try (SstIngestion removals = storage.ingest(ColumnFamily.VERSIONS);
        StorageIterator rows = VersionTables.iterateHistory(storage, KeyRange.ALL)) {
      mark(removals, recovered);
      for (rows.seekToFirst(); rows.valid(); rows.next()) {
        byte[] row = rows.key();
        if (VersionedKeyCodec.revision(row) > recovered) {
          removals.delete(row);
        }
      }
      removals.commit();
    }
  }

  static long upTo(StorageService storage) {
    return VersionedKeyCodec.revisionOf(
        storage.get(ColumnFamily.VERSIONS, VersionedKeyCodec.PREPARED));
  }

  private static void mark(SortedRowWriter history, long revision) {
    history.put(VersionedKeyCodec.PREPARED, VersionedKeyCodec.revisionBytes(revision));
  }
}
