package io.varve.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.varve.mvcc.MvccSettings;
import io.varve.storage.ColumnFamily;
import io.varve.storage.FailingStorageService;
import io.varve.storage.ForwardingStorageService;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.storage.rocksdb.RocksDbStorageService;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs a migration that is ended after each of its durable writes, and then started again. */
final class KilledMigration {
  private KilledMigration() {}

  /**
   * Returns the number of different states that the kills have left.
   *
   * @param settings null for the copy of a checkpoint
   * @param check receives the database in each of these states
   */
  static int run(
      RocksDbSettings database,
      @Nullable MvccSettings settings,
      long batchBytes,
      Consumer<RocksDbStorageService> check) {
    Map<List<String>, Integer> starts = new HashMap<>();
    while (true) {
      try (var engine = RocksDbStorageService.open(database)) {
        // A start may repeat or undo a write. From the same rows, it then gets one write further.
        int writes = starts.merge(rows(engine), 1, Integer::sum);
        assertThat(writes).as("starts without progress").isLessThan(10);
        if (writes == 1) {
          check.accept(engine);
        }
        var failing = new FailingStorageService(engine);
        failing.failAt(writes, true);
        var store =
            new OlderStore(
                countingCompactions(failing),
                engine,
                _ -> false,
                settings,
                InstantSource.system(),
                batchBytes);
        Throwable failure = catchThrowable(() -> Migrations.run(store));
        assertThat(failure != null).as("failed with %s", failure).isEqualTo(failing.hasFailed());
        if (failure == null) {
          return starts.size() - 1;
        }
      }
    }
  }

  private static StorageService countingCompactions(StorageService failing) {
    return new ForwardingStorageService(failing) {
      @Override
      public void compact(ColumnFamily family, byte @Nullable [] first, byte @Nullable [] last) {
        super.compact(family, first, last);
        write(new StorageBatch());
      }
    };
  }

  /** Lists the rows of all tables. */
  static List<String> rows(StorageService storage) {
    List<String> all = new ArrayList<>();
    for (ColumnFamily family : ColumnFamily.values()) {
      all.addAll(rows(storage.iterate(family)));
    }
    return all;
  }

  /** Lists the rows of an iterator, and closes it. */
  static List<String> rows(StorageIterator rows) {
    List<String> all = new ArrayList<>();
    try (rows) {
      for (rows.seekToFirst(); rows.valid(); rows.next()) {
        all.add(row(rows));
      }
    }
    return all;
  }

  static String row(StorageIterator rows) {
    return rows.valid()
        ? HexFormat.of().formatHex(rows.key()) + "=" + Arrays.hashCode(rows.value())
        : "none";
  }
}
