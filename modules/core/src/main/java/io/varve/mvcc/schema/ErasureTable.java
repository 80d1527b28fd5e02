package io.varve.mvcc.schema;

import io.varve.log.LogRecord;
import io.varve.log.codec.FieldReader;
import io.varve.log.codec.FieldWriter;
import io.varve.model.history.Erasure;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The flushed erasures of a store, and up to which erasure the files of the store have been
 * cleared. Thread-safe: it keeps no state of its own. Rows in {@code meta}, with fields of {@link
 * FieldWriter}:
 *
 * <pre>
 * erasure/ revision, 8 bytes | time in ms since 1970 | range | last superseding revision |
 * erased-to                  | newest erasure up to which the database has no copy, 8 bytes |
 * </pre>
 */
public record ErasureTable(StorageService storage) {
  private static final byte[] PREFIX = StoreMeta.ascii("erasure/");
  private static final byte[] ERASED_TO_KEY = StoreMeta.ascii("erased-to");

  /** How many finished erasures are listed. The audit log has the older erasures. */
  private static final int MAX_FINISHED = 100;

  static StorageBatch put(StorageBatch rows, LogRecord.ErasureOrder order) {
    byte[] row =
        new FieldWriter()
            .number(order.timeMs())
            .range(order.range())
            .number(order.upTo())
            .toBytes();
    return rows.put(ColumnFamily.META, StoreMeta.numbered(PREFIX, order.revision()), row);
  }

  /** Reads the erasures, the oldest first. */
  public List<Erasure> list() {
    List<Erasure> erasures = new ArrayList<>();
    try (StorageIterator rows = storage.iterate(ColumnFamily.META, PREFIX)) {
      for (rows.seek(PREFIX); StoreMeta.hasPrefix(rows, PREFIX); rows.next()) {
        long revision = StoreMeta.numberAfter(PREFIX, rows.key());
        erasures.add(
            FieldReader.read(
                "the metadata row erasure",
                ByteBuffer.wrap(rows.value()),
                in ->
                    new Erasure(
                        revision, Instant.ofEpochMilli(in.number()), in.range(), in.number())));
      }
    }
    return erasures;
  }

  /**
   * The revision up to which all erasures are finished in this database, or 0 if no erasure is
   * finished.
   */
  public long erasedTo() {
    return VersionedKeyCodec.revisionOf(storage.get(ColumnFamily.META, ERASED_TO_KEY));
  }

  /** Raises {@link #erasedTo} on stable storage, and forgets the oldest finished erasures. */
  public void finish(long revision) {
    StorageBatch rows =
        new StorageBatch().put(ColumnFamily.META, ERASED_TO_KEY, StoreMeta.longs(revision));
    list().reversed().stream()
        .filter(erasure -> erasure.revision() <= revision)
        .skip(MAX_FINISHED)
        .forEach(old -> rows.delete(ColumnFamily.META, StoreMeta.numbered(PREFIX, old.revision())));
    storage.write(rows);
  }
}
