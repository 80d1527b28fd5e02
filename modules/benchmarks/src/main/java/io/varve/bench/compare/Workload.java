package io.varve.bench.compare;

import io.varve.bench.stores.ContenderKind;
import io.varve.model.api.Durability;
import java.util.Arrays;
import java.util.List;

/** The work of {@code compare}. */
enum Workload {
  /** Adds 1 to one of a million keys, log off. */
  RMW_WAL_OFF("rmw-wal-off", Durability.FLUSH_ONLY),
  /** The same with a log that no commit waits for. */
  RMW_WAL_ON("rmw-wal-on", Durability.SYNC_ON_INTERVAL),
  /** The same with a log that is synced before a commit is acknowledged. */
  RMW_SYNC("rmw-sync", Durability.SYNC_ON_COMMIT),
  /** Four fifths of the increments go to five keys. */
  HOT("hot", Durability.FLUSH_ONLY),
  /** 100 000 entries in rising order, into new stores. */
  BULK_WAL_OFF("bulk-wal-off", Durability.FLUSH_ONLY),
  /** The same with the log on. */
  BULK_WAL_ON("bulk-wal-on", Durability.SYNC_ON_INTERVAL),
  /** Five million entries in no order, into a new store, until compaction has come to rest. */
  LOAD("load", Durability.SYNC_ON_INTERVAL),
  /** As many entries into a store that has five million; half of them are overwrites. */
  LOAD_FULL("load-full", Durability.SYNC_ON_INTERVAL),
  /** 100 synced commits of 10 000 hashed keys, half of them overwrites, into a new store. */
  BLOCKS("blocks", Durability.SYNC_ON_COMMIT);

  static final int LOAD_ENTRIES = 5_000_000;

  final String label;
  final Durability durability;

  Workload(String label, Durability durability) {
    this.label = label;
    this.durability = durability;
  }

  /** The thread counts that {@code kind} is measured at; the best one counts. */
  List<Integer> threads(ContenderKind kind) {
    return switch (this) {
      case RMW_WAL_OFF, RMW_WAL_ON -> List.of(2);
      // A group commit lives on many threads. Which number is best is for each peer to show.
      case RMW_SYNC -> kind == ContenderKind.VARVE ? List.of(64) : List.of(8, 32, 64);
      case HOT -> List.of(8);
      case BULK_WAL_OFF, BULK_WAL_ON, LOAD, LOAD_FULL, BLOCKS -> List.of(1);
    };
  }

  boolean isIncrements() {
    return this == RMW_WAL_OFF || this == RMW_WAL_ON || this == RMW_SYNC || this == HOT;
  }

  boolean isLoad() {
    return this == LOAD || this == LOAD_FULL;
  }

  static Workload of(String label) {
    return Arrays.stream(values())
        .filter(workload -> workload.label.equals(label))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "no workload '" + label + "'; there are " + List.of(values()) + "."));
  }

  @Override
  public String toString() {
    return label;
  }
}
