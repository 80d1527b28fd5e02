package io.varve.mvcc.schema;

import io.varve.model.StoreId;
import io.varve.storage.StorageService;

/** Makes stores as earlier versions of Varve have created them. */
public final class OlderStores {
  private OlderStores() {}

  /** Gives a store that has flushed nothing an older format, from its next opening on. */
  public static void setFormat(StorageService storage, int version) {
    var meta = new StoreMeta(storage);
    var _ = meta.openOrCreate(StoreId.of(1), StoreFormat.NEWEST);
    meta.writeFormat(version);
  }
}
