package io.varve.txn;

import io.varve.log.segment.ControlledLogs;
import io.varve.model.StoreErrors;
import io.varve.storage.ColumnFamily;
import io.varve.storage.ForwardingStorageService;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageRow;
import io.varve.storage.StorageService;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A storage whose calls a test can hold up or let fail. */
final class ControlledStorage extends ForwardingStorageService {
  private final AtomicReference<ControlledLogs.@Nullable Hold> readHold = new AtomicReference<>();
  private volatile boolean metaFailsOnce;

  ControlledStorage(StorageService storage) {
    super(storage);
  }

  /** Holds up the next read of a single row, after it has read. */
  ControlledLogs.Hold holdNextRead() {
    ControlledLogs.Hold hold = new ControlledLogs.Hold();
    readHold.set(hold);
    return hold;
  }

  private void passRead() {
    ControlledLogs.Hold hold = readHold.getAndSet(null);
    if (hold != null) {
      hold.pass();
    }
  }

  /** Lets the next write of metadata fail, before it takes effect. */
  void failNextMetaWrite() {
    metaFailsOnce = true;
  }

  @Override
  public void write(StorageBatch batch) {
    if (metaFailsOnce) {
      metaFailsOnce = false;
      throw StoreErrors.io("write metadata", "the disk is gone", null);
    }
    super.write(batch);
  }

  @Override
  public byte @Nullable [] get(ColumnFamily family, byte[] key) {
    byte[] value = super.get(family, key);
    if (family == ColumnFamily.CURRENT) {
      passRead();
    }
    return value;
  }

  @Override
  public @Nullable StorageRow first(ColumnFamily family, byte[] from, byte[] to) {
    StorageRow row = super.first(family, from, to);
    passRead();
    return row;
  }

  @Override
  public StorageIterator iterate(
      ColumnFamily family, byte @Nullable [] from, byte @Nullable [] to) {
    StorageIterator cursor = super.iterate(family, from, to);
    passRead();
    return cursor;
  }
}
