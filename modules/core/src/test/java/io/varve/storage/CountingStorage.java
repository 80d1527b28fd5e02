package io.varve.storage;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Counts how often cursors move, and what is read through one. */
@NullMarked
public final class CountingStorage extends ForwardingStorageService {
  public long moves;

  /** Bytes of values read through the cursor that read most. */
  public long mostBytes;

  public CountingStorage(StorageService delegate) {
    super(delegate);
  }

  @Override
  public StorageIterator iterate(
      ColumnFamily family, byte @Nullable [] from, byte @Nullable [] to) {
    return new Counted(super.iterate(family, from, to));
  }

  private final class Counted implements StorageIterator {
    private final StorageIterator rows;
    private long bytes;

    Counted(StorageIterator rows) {
      this.rows = rows;
    }

    @Override
    public void seek(byte[] key) {
      moves++;
      rows.seek(key);
    }

    @Override
    public void seekForPrev(byte[] key) {
      moves++;
      rows.seekForPrev(key);
    }

    @Override
    public void seekToFirst() {
      moves++;
      rows.seekToFirst();
    }

    @Override
    public void seekToLast() {
      moves++;
      rows.seekToLast();
    }

    @Override
    public void next() {
      moves++;
      rows.next();
    }

    @Override
    public void prev() {
      moves++;
      rows.prev();
    }

    @Override
    public boolean valid() {
      return rows.valid();
    }

    @Override
    public byte[] key() {
      return rows.key();
    }

    @Override
    public byte[] value() {
      byte[] value = rows.value();
      bytes += value.length;
      mostBytes = Math.max(mostBytes, bytes);
      return value;
    }

    @Override
    public byte[] value(int most) {
      return rows.value(most);
    }

    @Override
    public int valueBytes() {
      return rows.valueBytes();
    }

    @Override
    public void close() {
      rows.close();
    }
  }
}
