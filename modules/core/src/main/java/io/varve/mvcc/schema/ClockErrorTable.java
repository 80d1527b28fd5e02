package io.varve.mvcc.schema;

import io.varve.model.history.ClockError;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.util.ArrayList;
import java.util.List;

/**
 * The {@link ClockError}s of a store. Thread-safe: it keeps no state of its own. Rows in {@code
 * meta}:
 *
 * <pre>
 * clock-error/ end in ms since 1970, 8 bytes | start in ms since 1970, 8 bytes |
 * </pre>
 */
public record ClockErrorTable(StorageService storage) {
  private static final byte[] PREFIX = StoreMeta.ascii("clock-error/");

  /** Stores an error on stable storage, unless a stored error includes its period. */
  public void add(ClockError error) {
    if (list().stream()
        .noneMatch(
            known -> known.sinceMs() <= error.sinceMs() && known.untilMs() >= error.untilMs())) {
      byte[] key = StoreMeta.numbered(PREFIX, error.untilMs());
      storage.write(
          new StorageBatch().put(ColumnFamily.META, key, StoreMeta.longs(error.sinceMs())));
    }
  }

  /** Reads all errors, in the order of their ends. */
  public List<ClockError> list() {
    List<ClockError> errors = new ArrayList<>();
    try (StorageIterator rows = storage.iterate(ColumnFamily.META, PREFIX)) {
      for (rows.seek(PREFIX); StoreMeta.hasPrefix(rows, PREFIX); rows.next()) {
        long sinceMs = StoreMeta.fields("clock-error", rows.value(), Long.BYTES).getLong();
        errors.add(new ClockError(sinceMs, StoreMeta.numberAfter(PREFIX, rows.key())));
      }
    }
    return List.copyOf(errors);
  }
}
