package io.varve.model.capacity;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The usage of a bounded table that the server keeps for its callers.
 *
 * @param table its name in the status, the metrics and the log
 * @param used its entries, or its bytes if the name ends with {@code _bytes}
 * @param limit the value of {@code used} at which the table is full
 * @param setting the setting that raises the limit; null if the limit is fixed
 */
public record TableUsage(String table, long used, long limit, @Nullable String setting) {
  /**
   * Reports the usage of tables. A source always reports the same tables, and does not read the
   * disk. Thread-safe.
   */
  public interface Source {
    List<TableUsage> tables();
  }
}
