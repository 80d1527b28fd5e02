package io.varve.storage.rocksdb;

import io.varve.storage.ColumnFamily;
import io.varve.storage.FirstCorruption;
import io.varve.storage.SortedRowWriter;
import io.varve.storage.SstIngestion;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;

/**
 * Writes SST files into the staging directory and moves them into a column family in one step.
 * Stays inside the barrier from its creation until it is closed.
 *
 * <p>RocksDB syncs each file when it is finished and again when it is ingested, then the directory,
 * then the manifest, so a commit is durable when it returns. RocksDB does not sync the write-ahead
 * log.
 */
final class RocksDbIngest implements SstIngestion {
  private final RocksDbDatabase database;
  private final ColumnFamily family;
  private final Runnable exit;
  private final FirstCorruption damage;
  private final SstWriter.NativeStep afterCommit;
  private final SstWriter rows;
  private final SstWriter rest;
  private boolean closed;

  /** {@code exit} leaves the barrier. {@code filePrefix} must be unique to this ingestion. */
  RocksDbIngest(
      RocksDbDatabase database,
      ColumnFamily family,
      String filePrefix,
      Runnable exit,
      FirstCorruption damage,
      SstWriter.NativeStep afterCommit) {
    this.database = database;
    this.family = family;
    this.exit = exit;
    this.damage = damage;
    this.afterCommit = afterCommit;
    this.rows = new SstWriter(database, family, filePrefix);
    this.rest = new SstWriter(database, family, filePrefix + "rest-");
  }

  @Override
  public void put(byte[] key, byte[] value) {
    rows.put(key, value);
  }

  @Override
  public void delete(byte[] key) {
    rows.delete(key);
  }

  @Override
  public long bytes() {
    return rows.bytes() + rest.bytes();
  }

  @Override
  public SortedRowWriter rest() {
    return rest;
  }

  @Override
  public void commit() {
    if (!rest.isAbove(rows)) {
      throw new IllegalArgumentException(
          "The keys of an ingestion's second part must be above those of its first.");
    }
    List<String> files = Stream.concat(rows.finish(), rest.finish()).map(Path::toString).toList();
    if (files.isEmpty()) {
      return;
    }
    try {
      database.db().ingestExternalFile(database.family(family), files, database.ingestion());
      afterCommit.run();
    } catch (RocksDBException e) {
      throw damage.note(RocksDbErrors.translate("ingest SST files", e));
    }
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    try (rest) {
      rows.close();
    } finally {
      exit.run();
    }
  }
}
