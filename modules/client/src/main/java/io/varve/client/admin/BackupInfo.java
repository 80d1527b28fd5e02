package io.varve.client.admin;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Describes what can be restored from the server's continuous backup.
 *
 * @param error the reason why the server cannot back up at present, or why a part of the backup
 *     cannot be restored; null if there is no problem
 * @param stores the stores that the backup contains; each restore starts a new store, with a new id
 * @param json the complete JSON response of the server, including the fields that this record does
 *     not expose
 */
public record BackupInfo(@Nullable String error, List<Store> stores, String json) {
  /** Creates the record with an unmodifiable copy of the list. */
  public BackupInfo {
    stores = List.copyOf(stores);
  }

  /**
   * One of the stores that a continuous backup contains.
   *
   * @param storeId the id of the store
   * @param current whether the server currently has this store open
   * @param ranges the periods that can be restored, oldest first
   */
  public record Store(String storeId, boolean current, List<Range> ranges) {
    /** Creates the record with an unmodifiable copy of the list. */
    public Store {
      ranges = List.copyOf(ranges);
    }
  }

  /** A period, including both of its ends, in which the store can be restored to any moment. */
  public record Range(long fromRevision, Instant fromTime, long toRevision, Instant toTime) {}
}
