package io.varve.storage.rocksdb;

import io.varve.storage.FirstCorruption;
import io.varve.storage.SortedRowWriter;
import io.varve.storage.SstIngestion;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.RocksDB;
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
  /** The parts that all ingestions into one column family share. */
  record Target(
      RocksDB db,
      ColumnFamilyHandle family,
      SstWriter.Format format,
      IngestExternalFileOptions ingestion) {}

  private final Target target;
  private final CloseBarrier barrier;
  private final int entry;
  private final FirstCorruption damage;
  private final SstWriter.NativeStep afterCommit;
  private final SstWriter rows;
  private final SstWriter rest;
  private boolean closed;

  /**
   * Takes ownership of the entry into the barrier. {@code filePrefix} must be unique to this
   * ingestion.
   */
  RocksDbIngest(
      Target target,
      String filePrefix,
      CloseBarrier barrier,
      int entry,
      FirstCorruption damage,
      SstWriter.NativeStep afterCommit) {
    this.afterCommit = afterCommit;
    this.damage = damage;
    this.target = target;
    this.barrier = barrier;
    this.entry = entry;
    this.rows = new SstWriter(target.format(), filePrefix);
    this.rest = new SstWriter(target.format(), filePrefix + "rest-");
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
    List<Path> files = new ArrayList<>(rows.finish());
    files.addAll(rest.finish());
    if (files.isEmpty()) {
      return;
    }
    try {
      target
          .db()
          .ingestExternalFile(
              target.family(), files.stream().map(Path::toString).toList(), target.ingestion());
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
    try {
      rows.close();
    } finally {
      try {
        rest.close();
      } finally {
        barrier.exit(entry);
      }
    }
  }
}
