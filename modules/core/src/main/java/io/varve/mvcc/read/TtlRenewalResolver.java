package io.varve.mvcc.read;

import io.varve.memtable.MemTables;
import io.varve.memtable.VersionNode;
import io.varve.model.Key;
import io.varve.model.StoreErrors;
import io.varve.model.Value;
import io.varve.mvcc.schema.VersionTables;
import io.varve.storage.StorageService;
import org.jspecify.annotations.Nullable;

/**
 * Resolves {@linkplain Value#renewal renewals} to the values that they renew. {@code
 * RetentionFilter} keeps such a value as long as it keeps one of the value's renewals. Thread-safe.
 */
record TtlRenewalResolver(MemTables memTables, StorageService storage) {
  /**
   * Values up to this size are written again instead of being renewed, because that is cheap and
   * saves each read a lookup.
   */
  static final int MAX_COPIED_BYTES = 1024;

  /**
   * Returns the value of a version that a registered snapshot sees. Throws {@code
   * STORAGE_CORRUPTED} if it renews a version that is missing.
   */
  Value resolve(Key key, Value version) {
    return version.isRenewal() ? required(find(key, version), version) : version;
  }

  /** Resolves like {@link #resolve}, for a store whose versions are all flushed. */
  static Value resolveFlushed(StorageService storage, Key key, Value version) {
    return version.isRenewal() ? required(findFlushed(storage, key, version), version) : version;
  }

  /**
   * Returns the value of a renewal, or null if the renewal and its value were pruned a moment ago.
   */
  @Nullable Value find(Key key, Value renewal) {
    VersionNode unflushed = memTables.view().find(key, renewal.renewedRevision());
    return unflushed != null && unflushed.revision() == renewal.renewedRevision()
        ? renewed(unflushed.value(), renewal)
        : findFlushed(storage, key, renewal);
  }

  private static @Nullable Value findFlushed(StorageService storage, Key key, Value renewal) {
    return renewed(VersionTables.exactly(storage, key, renewal.renewedRevision()), renewal);
  }

  private static @Nullable Value renewed(@Nullable Value value, Value renewal) {
    return value == null || value.isRenewal() ? null : value.expiringAt(renewal.expiresAtMs());
  }

  private static Value required(@Nullable Value value, Value renewal) {
    if (value == null) {
      throw StoreErrors.corrupted(
          "a key refers to the version of revision "
              + renewal.renewedRevision()
              + ", which is missing.",
          null);
    }
    return value;
  }
}
