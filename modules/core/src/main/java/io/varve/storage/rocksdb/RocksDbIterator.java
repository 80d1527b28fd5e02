package io.varve.storage.rocksdb;

import io.varve.storage.FirstCorruption;
import io.varve.storage.StorageIterator;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** A cursor over a column family. Stays inside the barrier from its creation until it is closed. */
final class RocksDbIterator implements StorageIterator {
  private static final byte[] NO_BYTES = {};
  private final CloseBarrier barrier;
  private final int entry;
  private final FirstCorruption damage;
  private final ReadOptions options;
  private final RocksIterator cursor;

  /** Whether the cursor is on a key; otherwise native code must not be asked to move or read. */
  private boolean onKey;

  private boolean closed;

  /** Takes ownership of the options and of the entry into the barrier. */
  RocksDbIterator(
      RocksDB db,
      ColumnFamilyHandle family,
      ReadOptions options,
      CloseBarrier barrier,
      int entry,
      FirstCorruption damage) {
    this.damage = damage;
    this.barrier = barrier;
    this.entry = entry;
    this.options = NativeLeakDetector.track(options);
    this.cursor = NativeLeakDetector.track(db.newIterator(family, options));
  }

  @Override
  public void seek(byte[] key) {
    checkOpen();
    cursor.seek(key);
    onKey = cursor.isValid();
  }

  @Override
  public void seekForPrev(byte[] key) {
    checkOpen();
    cursor.seekForPrev(key);
    onKey = cursor.isValid();
  }

  @Override
  public void seekToFirst() {
    checkOpen();
    cursor.seekToFirst();
    onKey = cursor.isValid();
  }

  @Override
  public void seekToLast() {
    checkOpen();
    cursor.seekToLast();
    onKey = cursor.isValid();
  }

  @Override
  public void next() {
    checkOnKey();
    cursor.next();
    onKey = cursor.isValid();
  }

  @Override
  public void prev() {
    checkOnKey();
    cursor.prev();
    onKey = cursor.isValid();
  }

  @Override
  public boolean valid() {
    checkOpen();
    if (onKey) {
      return true;
    }
    try {
      cursor.status();
      return false;
    } catch (RocksDBException e) {
      throw damage.note(RocksDbErrors.translate("read", e));
    }
  }

  @Override
  public byte[] key() {
    checkOnKey();
    return cursor.key();
  }

  @Override
  public byte[] value() {
    checkOnKey();
    return cursor.value();
  }

  @Override
  public byte[] value(int most) {
    checkOnKey();
    return RocksDbPointReads.value(cursor, most);
  }

  @Override
  public int valueBytes() {
    checkOnKey();
    return cursor.value(NO_BYTES);
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    try {
      NativeLeakDetector.close(cursor);
      NativeLeakDetector.close(options);
    } finally {
      barrier.exit(entry);
    }
  }

  private void checkOpen() {
    if (closed) {
      throw new IllegalStateException("The cursor is closed.");
    }
  }

  private void checkOnKey() {
    checkOpen();
    if (!onKey) {
      throw new IllegalStateException("The cursor is not on a key.");
    }
  }
}
