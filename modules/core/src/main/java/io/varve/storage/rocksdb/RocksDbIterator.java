package io.varve.storage.rocksdb;

import io.varve.storage.FirstCorruption;
import io.varve.storage.StorageIterator;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/** A cursor over a column family. Stays inside the barrier from its creation until it is closed. */
final class RocksDbIterator implements StorageIterator {
  private static final byte[] NO_BYTES = {};
  private final Runnable exit;
  private final FirstCorruption damage;
  private final ReadOptions options;
  private final List<Slice> bounds = new ArrayList<>(2);
  private final RocksIterator cursor;

  /** Whether the cursor is on a key; otherwise native code must not be asked to move or read. */
  private boolean onKey;

  private boolean closed;

  /** Takes ownership of the options; {@code exit} leaves the barrier. */
  RocksDbIterator(
      RocksDB db,
      ColumnFamilyHandle family,
      ReadOptions options,
      byte @Nullable [] from,
      byte @Nullable [] to,
      Runnable exit,
      FirstCorruption damage) {
    this.damage = damage;
    this.exit = exit;
    this.options = NativeLeakDetector.track(options);
    if (from != null) {
      options.setIterateLowerBound(bound(from));
    }
    if (to != null) {
      options.setIterateUpperBound(bound(to));
    }
    this.cursor = NativeLeakDetector.track(db.newIterator(family, options));
  }

  private Slice bound(byte[] key) {
    bounds.add(NativeLeakDetector.track(new Slice(key)));
    return bounds.getLast();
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
      bounds.forEach(NativeLeakDetector::close);
    } finally {
      exit.run();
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
