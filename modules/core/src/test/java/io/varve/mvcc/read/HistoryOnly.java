package io.varve.mvcc.read;

import io.varve.model.Revision;
import io.varve.mvcc.schema.TableState;
import io.varve.storage.ColumnFamily;
import io.varve.storage.InMemoryStorageService;
import io.varve.storage.SstIngestion;

/** Makes storage for tests that flush all versions to the history. */
final class HistoryOnly {
  private HistoryOnly() {}

  /** Every snapshot lies below the flushed revision of the result, and so reads the history. */
  static InMemoryStorageService create() {
    InMemoryStorageService storage = InMemoryStorageService.create();
    try (SstIngestion current = storage.ingest(ColumnFamily.CURRENT)) {
      new TableState(Revision.MAX_VALUE, 0).addTo(current);
      current.commit();
    }
    return storage;
  }
}
