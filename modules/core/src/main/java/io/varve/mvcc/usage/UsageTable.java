package io.varve.mvcc.usage;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.mvcc.coordination.CoordinationTable;
import io.varve.mvcc.schema.CurrentRow;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.util.Arrays;
import java.util.Objects;

/** The stored rows that belong to keys or to queues, and what each row counts for. */
enum UsageTable {
  CURRENT(ColumnFamily.CURRENT),
  HISTORY(ColumnFamily.VERSIONS),
  JOBS(ColumnFamily.CURRENT);

  /** Longer than the longest row, so that this many bytes FF sort above all rows. */
  private static final int END_BYTES = 1 << 17;

  private static final byte[] END = new byte[END_BYTES];

  static {
    Arrays.fill(END, (byte) 0xFF);
  }

  final ColumnFamily family;

  UsageTable(ColumnFamily family) {
    this.family = family;
  }

  /** Returns a row key at or below the rows of a range, and above the rows of lower keys. */
  byte[] from(KeyRange range) {
    return switch (this) {
      case CURRENT -> CurrentRow.bound(VersionedKeyCodec.lowerBound(range));
      case HISTORY -> VersionedKeyCodec.lowerBound(range);
      case JOBS -> CoordinationTable.jobValuesFrom(range.first());
    };
  }

  /** Returns a row key above the rows of a range, and at or below the rows of higher keys. */
  byte[] to(KeyRange range) {
    return switch (this) {
      case CURRENT -> CurrentRow.bound(VersionedKeyCodec.upperBound(range));
      case HISTORY -> Objects.requireNonNullElse(VersionedKeyCodec.upperBound(range), END);
      case JOBS -> CoordinationTable.jobValuesFrom(range.end());
    };
  }

  /** Returns the key, or the name of the queue, to which a row belongs. */
  Key keyOf(byte[] row) {
    return switch (this) {
      case CURRENT -> Objects.requireNonNull(CurrentRow.userKey(row));
      case HISTORY -> VersionedKeyCodec.key(row);
      case JOBS ->
          Objects.requireNonNull(
              CoordinationTable.queueOfJobValue(Key.wrap(Arrays.copyOfRange(row, 1, row.length))));
    };
  }

  /**
   * Returns what the row at a cursor counts for.
   *
   * @param isFirstOfKey false if the previous row is known to have the same key
   */
  Usage usageOf(StorageService storage, StorageIterator row, Key key, boolean isFirstOfKey) {
    return switch (this) {
      case CURRENT -> Usage.ofLiveKey(key.length() + CurrentRow.decode(row.value()).versionBytes());
      case HISTORY ->
          isFirstOfKey && isLive(storage, key, VersionedKeyCodec.revision(row.key()))
              ? Usage.NONE
              : Usage.ofHistory((long) key.length() + row.valueBytes());
      case JOBS -> Usage.ofJob((long) key.length() + row.valueBytes());
    };
  }

  /** A large value lies in the history from the start, but counts as a part of its live key. */
  private static boolean isLive(StorageService storage, Key key, long revision) {
    CurrentRow current = CurrentRow.find(storage, key);
    return current != null && current.revision() == revision;
  }
}
