package io.varve.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.model.capacity.TableUsage;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Meters of the server's tables, such as open transactions and holds. Also logs a warning before a
 * table is full. Thread-safe.
 */
public final class TableMeters implements MeterBinder {
  private static final Logger log = LoggerFactory.getLogger(TableMeters.class);

  /** The warning level, as in VarveTableNearlyFull. It is below a lone caller's 90 % share. */
  private static final double WARN_ABOVE = 0.8;

  private static final double CLEAR_BELOW = 0.7;

  private final List<TableUsage.Source> sources;
  private final Set<String> nearlyFull = ConcurrentHashMap.newKeySet();

  public TableMeters(List<TableUsage.Source> sources) {
    this.sources = List.copyOf(sources);
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    for (TableUsage.Source source : sources) {
      List<TableUsage> tables = source.tables();
      for (int i = 0; i < tables.size(); i++) {
        int index = i;
        Meters ofTable = new Meters(registry).tag("table", tables.get(i).table());
        ofTable.gauge(
            "varve.table.used",
            "Entries or bytes in use in a table, such as the table of open transactions",
            () -> source.tables().get(index).used());
        ofTable.gauge(
            "varve.table.limit",
            "Entries or bytes at which a table is full",
            () -> source.tables().get(index).limit());
      }
    }
  }

  /** Logs a warning for each table that has become nearly full, and returns these tables. */
  public List<TableUsage> warnOfFullTables() {
    List<TableUsage> tables = sources.stream().flatMap(each -> each.tables().stream()).toList();
    tables.stream()
        .filter(table -> table.used() < CLEAR_BELOW * table.limit())
        .forEach(table -> nearlyFull.remove(table.table()));
    List<TableUsage> filled =
        tables.stream()
            .filter(table -> table.used() > WARN_ABOVE * table.limit())
            .filter(table -> nearlyFull.add(table.table()))
            .toList();
    for (TableUsage table : filled) {
      log.warn(
          "The table {} is nearly full: {} of {}. {} VarveTableNearlyFull in"
              + " docs/monitoring/runbooks.md.",
          table.table(),
          table.used(),
          table.limit(),
          table.setting() == null ? "See" : "Raise " + table.setting() + ", or see");
    }
    return filled;
  }
}
