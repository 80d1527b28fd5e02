package io.varve.mvcc.schema;

import io.varve.model.history.ClockError;
import io.varve.mvcc.table.MetaRow;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;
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
  private static final MetaRow ERRORS = new MetaRow("clock-error/");

  /** Stores an error on stable storage, unless a stored error includes its period. */
  public void add(ClockError error) {
    if (list().stream()
        .noneMatch(
            known -> known.sinceMs() <= error.sinceMs() && known.untilMs() >= error.untilMs())) {
      storage.write(
          ERRORS.put(
              new StorageBatch(), ERRORS.key(error.untilMs()), MetaRow.longs(error.sinceMs())));
    }
  }

  /** Reads all errors, in the order of their ends. */
  public List<ClockError> list() {
    return ERRORS.list(
        storage, (key, row) -> new ClockError(ERRORS.longOf(row), ERRORS.numberIn(key)));
  }
}
