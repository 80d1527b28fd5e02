package io.varve.mvcc.schema;

import io.varve.log.Commit;
import io.varve.log.LogRecord;
import io.varve.memtable.AppendOnlyList;
import io.varve.memtable.MemTable;
import io.varve.model.history.Attribution;
import io.varve.mvcc.schema.AuthorBlock.Attributed;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageRow;
import io.varve.storage.StorageService;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The authors and messages of flushed commits, in rows of {@code meta}. A commit with neither has
 * no entry.
 *
 * <pre>
 * author/      revision of the last commit in the row, 8 bytes | {@link AuthorBlock}
 * </pre>
 *
 * <p>A crash or a checkpoint may leave entries above the flushed revision, and their commits may be
 * lost. The next flush removes them. Until then, readers must look in the memtables first.
 *
 * <p>Thread-safe: it keeps no state of its own. One thread at a time may flush or sweep. Every
 * method throws {@code STORAGE_CORRUPTED} for a row that cannot be read.
 */
public record AuthorTable(StorageService storage) {
  private static final byte[] PREFIX = StoreMeta.ascii("author/");

  /**
   * Adds the attributions of a flush to {@code rows}, and returns their bytes. A flush that is
   * repeated after a crash replaces the rows that the first attempt wrote.
   */
  public long addFlushed(StorageBatch rows, List<MemTable> oldestFirst) {
    long flushed = oldestFirst.getFirst().records().get(0).previous();
    var _ = retain(rows, flushed + 1, Long.MAX_VALUE, _ -> false, Integer.MAX_VALUE);
    long bytes = 0;
    AuthorBlock block = new AuthorBlock();
    for (MemTable memTable : oldestFirst) {
      AppendOnlyList<LogRecord> records = memTable.records();
      for (int i = 0; i < records.size(); i++) {
        if (records.get(i) instanceof Commit commit && commit.attribution() != null) {
          block.add(commit.revision(), commit.attribution());
          if (block.isFull()) {
            bytes += put(rows, block);
            block = new AuthorBlock();
          }
        }
      }
    }
    return bytes + put(rows, block);
  }

  /**
   * Removes the commits from {@code fromRevision} to below {@code belowRevision} that {@code
   * isKept} refuses, in one synced write. Calls the filter in ascending revision order, and reads
   * at most {@code maxRows} rows. Returns the revision to continue from, which is {@code
   * belowRevision} at the end.
   */
  public long sweep(long fromRevision, long belowRevision, LongPredicate isKept, int maxRows) {
    StorageBatch rows = new StorageBatch();
    long next = retain(rows, fromRevision, belowRevision, isKept, maxRows);
    new StoreMeta(storage).write(rows);
    return next;
  }

  private long retain(StorageBatch rows, long from, long below, LongPredicate isKept, int maxRows) {
    LongPredicate stays = revision -> revision < from || revision >= below || isKept.test(revision);
    try (StorageIterator found = storage.iterate(ColumnFamily.META, PREFIX)) {
      long next = from;
      found.seek(key(from));
      for (int read = 0; next < below && StoreMeta.hasPrefix(found, PREFIX); read++) {
        if (read == maxRows) {
          return next;
        }
        List<Attributed> all = AuthorBlock.decode(found.value());
        List<Attributed> kept = all.stream().filter(one -> stays.test(one.revision())).toList();
        if (kept.size() < all.size()) {
          AuthorBlock block = new AuthorBlock();
          kept.forEach(one -> block.add(one.revision(), one.attribution()));
          var _ = put(rows.delete(ColumnFamily.META, found.key()), block);
        }
        next = StoreMeta.numberAfter(PREFIX, found.key()) + 1;
        found.next();
      }
      return below;
    }
  }

  /** Adds a row unless the block is empty, and returns its bytes. */
  private static long put(StorageBatch rows, AuthorBlock block) {
    if (block.isEmpty()) {
      return 0;
    }
    byte[] key = key(block.lastRevision());
    byte[] row = block.encode();
    rows.put(ColumnFamily.META, key, row);
    return (long) key.length + row.length;
  }

  /** Returns the attribution of a flushed commit, or null if none is kept. Takes one seek. */
  public @Nullable Attribution find(long revision) {
    StorageRow row = storage.first(ColumnFamily.META, key(revision), key(Long.MAX_VALUE));
    return row == null ? null : find(AuthorBlock.decode(row.value()), revision);
  }

  private static @Nullable Attribution find(List<Attributed> block, long revision) {
    for (Attributed commit : block) {
      if (commit.revision() == revision) {
        return commit.attribution();
      }
    }
    return null;
  }

  /** Begins to look up attributions in the table as it is now. */
  public Search search() {
    return new Search(storage.iterate(ColumnFamily.META, PREFIX));
  }

  /**
   * Looks up attributions. If the revisions are looked up in descending order, which is the order
   * of the versions of a key, each row is decoded only once. Used by one thread; must be closed.
   */
  public static final class Search implements AutoCloseable {
    private final StorageIterator rows;

    /** All entries from {@link #from} to {@link #to}. */
    private List<Attributed> block = List.of();

    private long from = Long.MAX_VALUE;
    private long to;

    private Search(StorageIterator rows) {
      this.rows = rows;
    }

    /** Returns the attribution of a flushed commit, or null if none is kept. */
    public @Nullable Attribution find(long revision) {
      if (revision < from || revision > to) {
        load(revision);
      }
      return AuthorTable.find(block, revision);
    }

    private void load(long revision) {
      rows.seek(key(revision));
      boolean isFound = StoreMeta.hasPrefix(rows, PREFIX);
      block = isFound ? AuthorBlock.decode(rows.value()) : List.of();
      to = isFound ? block.getLast().revision() : Long.MAX_VALUE;
      from = isFound ? Math.min(revision, block.getFirst().revision()) : revision;
      if (from == revision) { // in a gap, which the next revisions probably share
        rows.seekForPrev(key(revision - 1));
        from =
            StoreMeta.hasPrefix(rows, PREFIX) ? StoreMeta.numberAfter(PREFIX, rows.key()) + 1 : 0;
      }
    }

    @Override
    public void close() {
      rows.close();
    }
  }

  private static byte[] key(long revision) {
    return StoreMeta.numbered(PREFIX, revision);
  }
}
