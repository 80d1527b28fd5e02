package io.varve.client;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The content of the server's continuous backup.
 *
 * @param error why the server cannot back up now, or what in the backup cannot be restored; or null
 * @param stores the stores in the backup; each restore adds one
 * @param json the server's whole response, with the members that have no component here
 */
public record BackupInfo(@Nullable String error, List<Store> stores, String json) {
  /** Copies the list. */
  public BackupInfo {
    stores = List.copyOf(stores);
  }

  /**
   * A store in the backup.
   *
   * @param current whether it is the open store
   * @param ranges what can be restored, the oldest first
   */
  public record Store(String storeId, boolean current, List<Range> ranges) {
    /** Copies the list. */
    public Store {
      ranges = List.copyOf(ranges);
    }
  }

  /** A period in which every moment can be restored. It includes both ends. */
  public record Range(long fromRevision, Instant fromTime, long toRevision, Instant toTime) {}
}
