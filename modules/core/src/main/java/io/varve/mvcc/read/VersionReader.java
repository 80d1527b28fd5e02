package io.varve.mvcc.read;

import io.varve.log.Commit;
import io.varve.log.codec.VersionValueCodec;
import io.varve.memtable.MemTable;
import io.varve.memtable.MemTableView;
import io.varve.memtable.MemTables;
import io.varve.memtable.VersionNode;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.Value;
import io.varve.model.history.Attribution;
import io.varve.model.history.HistoryEntry;
import io.varve.mvcc.cache.ReadCache;
import io.varve.mvcc.schema.AuthorTable;
import io.varve.mvcc.schema.TimeIndex;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionTables.Version;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.StorageIterator;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads single keys: the memtables first, then the read cache, then the tables. Thread-safe. */
public record VersionReader(
    MemTables memTables, ReadCache cache, VersionTables tables, CommitTimes times) {
  /** The entry of {@code key} at {@code snapshot}, which the caller has registered, or null. */
  @Nullable Entry get(Key key, long snapshot) {
    Entry stored = stored(key, snapshot);
    return stored == null || !stored.value().isRenewal()
        ? stored
        : new Entry(key, renewals().resolve(key, stored.value()), stored.revision());
  }

  /** Reads like {@link #get}, but the value has only its expiry. Resolves no renewal. */
  @Nullable Entry head(Key key, long snapshot) {
    Entry cut = find(key, snapshot, VersionValueCodec.EXPIRY_HEAD_BYTES);
    return cut == null ? null : new Entry(key, cut.value().expiryOnly(), cut.revision());
  }

  LatestVersionCheck checkVersions(KeyRange range, long snapshot) {
    return new LatestVersionCheck(snapshot, memTables, () -> tables.iterateLive(range, snapshot));
  }

  TtlRenewalResolver renewals() {
    return new TtlRenewalResolver(memTables, tables.storage());
  }

  /** Reads like {@link #get}, but the value may be a renewal. */
  @Nullable Entry stored(Key key, long snapshot) {
    return find(key, snapshot, Integer.MAX_VALUE);
  }

  /** Copies at most {@code maxBytes} of a flushed row, so the value may be cut off. */
  private @Nullable Entry find(Key key, long snapshot, int maxBytes) {
    int stamp = cache.stamp(key);
    MemTableView view = memTables.view();
    VersionNode unflushed = view.find(key, snapshot);
    if (unflushed != null) {
      return entry(key, unflushed.revision(), unflushed.value());
    }
    Version newest = cache.get(key, maxBytes);
    if (newest == null && !view.mayChange(key)) {
      newest = tables.newest(key);
      cache.fill(key, stamp, newest, /* isAhead= */ false);
    }
    // Prune may remove the target of a pointer that the snapshot does not see.
    if (newest == null || newest.revision() > snapshot) {
      Version found = tables.at(key, snapshot, maxBytes);
      return entry(key, found.revision(), found.value());
    }
    Value value = newest.value();
    if (value != null && newest.isPointer() && maxBytes == Integer.MAX_VALUE) {
      value = renewals().resolve(key, value);
      if (!view.mayChange(key)) {
        cache.fill(key, stamp, new Version(newest.revision(), value), /* isAhead= */ false);
      }
    }
    return entry(key, newest.revision(), value);
  }

  /** Whether the newest version of a key, or its absence, is known without the tables. */
  public boolean isInMemory(Key key, boolean needsValue) {
    return cache.contains(key, needsValue) || memTables.view().hasVersion(key);
  }

  /** Tries to bring the current row of a key into the cache, in the background. */
  public CompletableFuture<?> prefetch(Key key) {
    int stamp = cache.stamp(key);
    if (memTables.view().mayChange(key)) {
      return CompletableFuture.completedFuture(null);
    }
    return tables
        .readLater(key)
        .thenAccept(row -> cache.fill(key, stamp, tables.versionOf(row), /* isAhead= */ true));
  }

  static @Nullable Entry entry(Key key, long revision, @Nullable Value value) {
    return value == null ? null : new Entry(key, value, new Revision(revision));
  }

  /**
   * Returns up to {@code limit} versions of {@code key} at or below {@code snapshot}, newest first.
   * Stops once their values hold {@code maxBytes}.
   */
  List<HistoryEntry> history(Key key, long snapshot, int limit, long maxBytes) {
    MemTableView view = memTables.view();
    History versions = new History(key, view, snapshot, limit, maxBytes);
    for (MemTable memTable : view.unflushed()) {
      VersionNode node = VersionNode.at(memTable.newest(key), versions.below - 1);
      while (node != null && !versions.isFull()) {
        versions.add(
            node.revision(),
            times.timeOf(node.revision()),
            attributionOf(node.revision()),
            node.value());
        node = node.older();
      }
    }
    if (!versions.isFull() && versions.below > 1) {
      addFlushed(key, versions);
    }
    return versions.found;
  }

  /** Returns the attribution of a commit, flushed or not, or null if none is kept. */
  @Nullable Attribution attributionOf(long revision) {
    return switch (memTables.find(revision)) {
      case null -> new AuthorTable(tables.storage()).find(revision);
      case Commit commit -> commit.attribution();
      default -> null;
    };
  }

  private void addFlushed(Key key, History versions) {
    byte[] prefix = VersionedKeyCodec.lowerBound(key);
    // The authors first: prune removes an author only after the versions of its commit.
    try (AuthorTable.Search authors = new AuthorTable(tables.storage()).search();
        StorageIterator rows = tables.iterateAll(KeyRange.single(key));
        TimeIndex.Search commitTimes = times.index().search()) {
      rows.seek(VersionedKeyCodec.encode(key, versions.below - 1));
      while (!versions.isFull() && rows.valid()) {
        byte[] row = rows.key();
        if (!VersionedKeyCodec.belongsTo(row, prefix)) {
          return;
        }
        long revision = VersionedKeyCodec.revision(row);
        versions.add(
            revision,
            Instant.ofEpochMilli(commitTimes.timeOf(revision)),
            authors.find(revision),
            VersionValueCodec.decode(rows.value()));
        rows.next();
      }
    }
  }

  /** Collects versions, newest first, until one of the bounds is reached. */
  private final class History {
    private final Key key;
    private final MemTableView view;
    private final boolean hasDeletedRanges;
    private final int limit;
    private final long maxBytes;
    private final List<HistoryEntry> found = new ArrayList<>();
    private long bytes;

    /** The revision below which the next version lies. */
    private long below;

    History(Key key, MemTableView view, long snapshot, int limit, long maxBytes) {
      this.key = key;
      this.view = view;
      this.hasDeletedRanges = view.hasDeletedRanges();
      this.below = snapshot + 1;
      this.limit = limit;
      this.maxBytes = maxBytes;
    }

    boolean isFull() {
      return found.size() >= limit || bytes >= maxBytes;
    }

    /** Adds a version, and before it the tombstone of a deleted range that ended the version. */
    void add(
        long revision, Instant time, @Nullable Attribution attribution, @Nullable Value version) {
      Value value =
          version != null && version.isRenewal() ? renewals().find(key, version) : version;
      if (value == null && version != null) {
        return; // pruned while the history was read
      }
      long deleted =
          hasDeletedRanges && value != null ? view.firstRangeDelete(key, revision, below) : 0;
      if (deleted != 0) {
        found.add(
            new HistoryEntry(
                new Revision(deleted), times.timeOf(deleted), null, attributionOf(deleted)));
      }
      if (!isFull()) {
        found.add(new HistoryEntry(new Revision(revision), time, value, attribution));
        bytes += value == null ? 0 : value.length();
      }
      below = revision;
    }
  }
}
