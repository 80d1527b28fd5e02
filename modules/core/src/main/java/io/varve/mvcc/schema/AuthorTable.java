package io.varve.mvcc.schema;

import io.varve.log.Commit;
import io.varve.log.LogRecord;
import io.varve.memtable.AppendOnlyList;
import io.varve.memtable.MemTable;
import io.varve.model.history.Attribution;
import io.varve.mvcc.schema.AuthorBlock.Attributed;
import io.varve.mvcc.table.Flush;
import io.varve.mvcc.table.MetaRow;
import io.varve.mvcc.table.Sweep;
import io.varve.mvcc.table.Table;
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
public record AuthorTable(StorageService storage) implements Table {
  private static final MetaRow AUTHORS = new MetaRow("author/");

  @Override
  public void addRows(Flush flush) {
    flush.addHistory(rows -> addFlushed(rows, flush.memTables().oldestFirst()));
  }

  /** A flush that is repeated after a crash replaces the rows that the first attempt wrote. */
  private void addFlushed(StorageBatch rows, List<MemTable> oldestFirst) {
    long flushed = oldestFirst.getFirst().records().get(0).previous();
    var _ = retain(rows, flushed + 1, Long.MAX_VALUE, _ -> false, Integer.MAX_VALUE);
    AuthorBlock block = new AuthorBlock();
    for (MemTable memTable : oldestFirst) {
      AppendOnlyList<LogRecord> records = memTable.records();
      for (int i = 0; i < records.size(); i++) {
        if (records.get(i) instanceof Commit commit && commit.attribution() != null) {
          block.add(commit.revision(), commit.attribution());
          if (block.isFull()) {
            put(rows, block);
            block = new AuthorBlock();
          }
        }
      }
    }
    put(rows, block);
  }

  /** A position is a revision. */
  @Override
  public long sweep(Sweep sweep, long position) {
    StorageBatch rows = new StorageBatch();
    LongPredicate isKept = revision -> sweep.withVersions().hasAny(revision - 1, revision);
    long next =
        retain(rows, Math.max(position, sweep.from()), sweep.below(), isKept, sweep.maxRows());
    rows.writeTo(storage);
    return next < sweep.below() ? next : 0;
  }

  /** Returns the revision to continue from, which is {@code below} at the end. */
  private long retain(StorageBatch rows, long from, long below, LongPredicate isKept, int maxRows) {
    LongPredicate stays = revision -> revision < from || revision >= below || isKept.test(revision);
    try (StorageIterator found = AUTHORS.iterate(storage)) {
      long next = from;
      found.seek(AUTHORS.key(from));
      for (int read = 0; next < below && found.valid(); read++) {
        if (read == maxRows) {
          return next;
        }
        List<Attributed> all = AUTHORS.decode(found.value(), AuthorBlock::read);
        List<Attributed> kept = all.stream().filter(one -> stays.test(one.revision())).toList();
        if (kept.size() < all.size()) {
          AuthorBlock block = new AuthorBlock();
          kept.forEach(one -> block.add(one.revision(), one.attribution()));
          put(AUTHORS.delete(rows, found.key()), block);
        }
        next = AUTHORS.numberIn(found.key()) + 1;
        found.next();
      }
      return below;
    }
  }

  private static void put(StorageBatch rows, AuthorBlock block) {
    if (!block.isEmpty()) {
      AUTHORS.put(rows, AUTHORS.key(block.lastRevision()), block.encode());
    }
  }

  /** Returns the attribution of a flushed commit, or null if none is kept. Takes one seek. */
  public @Nullable Attribution find(long revision) {
    StorageRow row = AUTHORS.ceiling(storage, revision);
    return row == null ? null : find(AUTHORS.decode(row.value(), AuthorBlock::read), revision);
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
    return new Search(AUTHORS.iterate(storage));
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
      rows.seek(AUTHORS.key(revision));
      boolean isFound = rows.valid();
      block = isFound ? AUTHORS.decode(rows.value(), AuthorBlock::read) : List.of();
      to = isFound ? block.getLast().revision() : Long.MAX_VALUE;
      from = isFound ? Math.min(revision, block.getFirst().revision()) : revision;
      if (from == revision) { // in a gap, which the next revisions probably share
        rows.seekForPrev(AUTHORS.key(revision - 1));
        from = rows.valid() ? AUTHORS.numberIn(rows.key()) + 1 : 0;
      }
    }

    @Override
    public void close() {
      rows.close();
    }
  }
}
