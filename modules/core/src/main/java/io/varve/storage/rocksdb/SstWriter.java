package io.varve.storage.rocksdb;

import io.varve.model.StoreErrors;
import io.varve.storage.ColumnFamily;
import io.varve.storage.SortedRowWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/**
 * Writes rows to SST files in the staging directory. A file ends at its target size, or when its
 * index and filter take half of the memory that a compaction may take. Used by one thread at a
 * time.
 */
final class SstWriter implements SortedRowWriter, AutoCloseable {
  private enum State {
    OPEN,
    FINISHED,
    /** A call failed halfway, so the files may be incomplete. */
    BROKEN,
    CLOSED
  }

  private final RocksDbDatabase database;
  private final ColumnFamily family;
  private final String filePrefix;
  private final List<Path> files = new ArrayList<>();

  private State state = State.OPEN;
  private @Nullable SstFileWriter writer;
  private byte @Nullable [] firstKey;
  private byte[] lastKey = new byte[256];
  private int lastKeyLength = -1;
  private long bytes;
  private Tally inFile = new Tally(SstShape.USUAL_BLOCK_BYTES);

  /** {@code filePrefix} must be unique to this object. */
  SstWriter(RocksDbDatabase database, ColumnFamily family, String filePrefix) {
    this.database = database;
    this.family = family;
    this.filePrefix = filePrefix;
  }

  @Override
  public void put(byte[] key, byte[] value) {
    checkOrder(key);
    run(() -> file().put(key, value));
    added(key, value.length);
  }

  @Override
  public void delete(byte[] key) {
    checkOrder(key);
    run(() -> file().delete(key));
    added(key, 0);
  }

  @Override
  public long bytes() {
    return bytes;
  }

  /** Completes the files and returns their paths; no rows may be added afterwards. */
  Stream<Path> finish() {
    checkOpen();
    run(this::finishFile);
    state = State.FINISHED;
    return files.stream();
  }

  /** Whether every row here is above every row of {@code other}. */
  boolean isAbove(SstWriter other) {
    return firstKey == null || !other.hasReached(firstKey);
  }

  private boolean hasReached(byte[] key) {
    return lastKeyLength >= 0
        && Arrays.compareUnsigned(lastKey, 0, lastKeyLength, key, 0, key.length) >= 0;
  }

  /** Deletes the files unless a commit has moved them away. */
  @Override
  public void close() {
    state = State.CLOSED;
    closeWriter();
    database.survey().removeStaged(files);
    IOException failure = null;
    for (Path file : files) {
      try {
        Files.deleteIfExists(file);
      } catch (IOException e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw StoreErrors.io("delete a temporary file", failure.toString(), failure);
    }
  }

  /** Returns the writer of the file for the next row. */
  private SstFileWriter file() throws RocksDBException {
    if (inFile.bytes >= database.options().sstTargetBytes()
        || inFile.memoryBytes() >= database.survey().memoryBytes() / 2) {
      finishFile();
    }
    if (writer == null) {
      Path path = Path.of(filePrefix + files.size() + ".sst");
      files.add(path);
      SstShape shape = database.survey().shape();
      inFile = new Tally(shape.blockBytes());
      writer = NativeLeakDetector.track(database.newWriter(family, shape));
      writer.open(path.toString());
    }
    return writer;
  }

  private void finishFile() throws RocksDBException {
    if (writer != null) {
      writer.finish();
      closeWriter();
      Path file = files.getLast();
      database
          .survey()
          .addStaged(file, inFile.profile(file.toFile().length()), inFile.memoryBytes());
    }
  }

  private void closeWriter() {
    if (writer != null) {
      NativeLeakDetector.close(writer);
      writer = null;
    }
  }

  private void checkOpen() {
    if (state != State.OPEN) {
      throw new IllegalStateException("Cannot add rows to an ingestion that is " + state + ".");
    }
  }

  private void checkOrder(byte[] key) {
    checkOpen();
    if (hasReached(key)) {
      throw new IllegalArgumentException(
          "The keys of an ingestion must be in strictly ascending order.");
    }
  }

  private void added(byte[] key, int valueBytes) {
    if (firstKey == null) {
      firstKey = key.clone();
    }
    if (lastKey.length < key.length) {
      lastKey = new byte[2 * key.length];
    }
    System.arraycopy(key, 0, lastKey, 0, key.length);
    lastKeyLength = key.length;
    bytes += key.length + valueBytes;
    inFile.add(key.length, valueBytes);
  }

  private void run(NativeStep step) {
    state = State.BROKEN; // unless the step completes
    try {
      step.run();
    } catch (RocksDBException e) {
      throw RocksDbErrors.translate("write SST files", e);
    }
    state = State.OPEN;
  }

  /** Counts the rows of one file. Each row weighs as much as it fills of a block. */
  private static final class Tally {
    private final long blockBytes;
    private long rows;
    private long bytes;
    private long weights;
    private long weightedKeyBytes;

    Tally(long blockBytes) {
      this.blockBytes = blockBytes;
    }

    void add(int keyBytes, int valueBytes) {
      long rowBytes = (long) keyBytes + valueBytes;
      long weight = Math.min(rowBytes, blockBytes);
      rows++;
      bytes += rowBytes;
      weights += weight;
      weightedKeyBytes += keyBytes * weight;
    }

    /** The bytes of an index that has a whole key for each block. */
    long indexBytes() {
      return weightedKeyBytes / blockBytes;
    }

    long memoryBytes() {
      return SstProfile.memoryBytes(indexBytes(), rows);
    }

    SstProfile profile(long fileBytes) {
      long keyBytes = weightedKeyBytes / Math.max(1, weights);
      return new SstProfile(
          rows, keyBytes, bytes, Math.max(0, fileBytes - indexBytes()), indexBytes());
    }
  }

  /** A call of RocksDB. */
  interface NativeStep {
    void run() throws RocksDBException;
  }
}
