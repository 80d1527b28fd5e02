package io.varve.mvcc.erasure;

import io.varve.log.LogRecord;
import io.varve.log.codec.FieldWriter;
import io.varve.model.history.Erasure;
import io.varve.mvcc.table.Flush;
import io.varve.mvcc.table.MetaRow;
import io.varve.mvcc.table.Table;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;
import java.time.Instant;
import java.util.List;

/**
 * The erasures of a store, and up to which erasure the files of the store have been cleared.
 * Thread-safe. Rows in {@code meta}, with fields of {@link FieldWriter}:
 *
 * <pre>
 * erasure/ revision, 8 bytes | time in ms since 1970 | range | last superseding revision |
 * erased-to                  | newest erasure up to which the database has no copy, 8 bytes |
 * </pre>
 */
public final class ErasureTable implements Table {
  private static final MetaRow ERASURES = new MetaRow("erasure/");
  private static final MetaRow ERASED_TO = new MetaRow("erased-to");

  /** How many finished erasures are listed. The audit log has the older erasures. */
  private static final int MAX_FINISHED = 100;

  private final StorageService storage;
  private volatile long newest;

  public ErasureTable(StorageService storage) {
    this.storage = storage;
    this.newest = list().stream().mapToLong(Erasure::revision).max().orElse(0);
  }

  /** The revision of the newest erasure, flushed or not; 0 if there is none. Reads nothing. */
  public long newest() {
    return newest;
  }

  @Override
  public void apply(LogRecord logged) {
    if (logged instanceof LogRecord.ErasureOrder && logged.revision() > newest) {
      newest = logged.revision();
    }
  }

  @Override
  public void addRows(Flush flush) {
    for (LogRecord.ErasureOrder order : flush.changes(LogRecord.ErasureOrder.class)) {
      var row = new FieldWriter().number(order.timeMs()).range(order.range()).number(order.upTo());
      ERASURES.put(flush.rows(), ERASURES.key(order.revision()), row.toBytes());
    }
  }

  /** Reads the flushed erasures, the oldest first. */
  public List<Erasure> list() {
    return ERASURES.list(
        storage,
        (key, row) ->
            ERASURES.decode(
                row,
                in ->
                    new Erasure(
                        ERASURES.numberIn(key),
                        Instant.ofEpochMilli(in.number()),
                        in.range(),
                        in.number())));
  }

  /**
   * The revision up to which all erasures are finished in this database, or 0 if no erasure is
   * finished.
   */
  public long erasedTo() {
    return ERASED_TO.getLong(storage);
  }

  /** Raises {@link #erasedTo} on stable storage, and forgets the oldest finished erasures. */
  public void finish(long revision) {
    StorageBatch rows = ERASED_TO.set(new StorageBatch(), MetaRow.longs(revision));
    list().reversed().stream()
        .filter(erasure -> erasure.revision() <= revision)
        .skip(MAX_FINISHED)
        .forEach(old -> ERASURES.delete(rows, ERASURES.key(old.revision())));
    storage.write(rows);
  }
}
