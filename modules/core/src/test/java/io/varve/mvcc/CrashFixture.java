package io.varve.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.model.KeyRange;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.FailingStorageService;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** The base of contracts whose tests open a store, end its process, and open it again. */
abstract class CrashFixture {
  /** The directory of the store. */
  @TempDir Path directory;

  RestartableStorage lives;
  private @Nullable FailingStorageService storage;
  private @Nullable MvccStore store;

  /** Creates the storage that the contract runs on. */
  abstract RestartableStorage newLives();

  @BeforeEach
  final void createStorage() {
    lives = newLives();
  }

  @AfterEach
  final void closeStore() {
    if (store != null) {
      store.close();
    } else if (storage != null) {
      storage.close();
    }
  }

  /** Opens a store over {@code engine}, which is closed after the test even if opening fails. */
  final MvccStore openOver(
      StorageService engine, Function<FailingStorageService, MvccStore> opening) {
    storage = new FailingStorageService(engine);
    store = null;
    store = opening.apply(storage);
    return store;
  }

  /** Abandons the store without a flush. The caller decides what happens to the log. */
  final void endProcess() {
    MvccStore ended = store();
    store = null;
    lives.crash(storage());
    StoreCommits.end(ended);
  }

  final MvccStore store() {
    assertThat(store).isNotNull();
    return store;
  }

  final FailingStorageService storage() {
    assertThat(storage).isNotNull();
    return storage;
  }

  /** The versions on disk. */
  final List<String> versions() {
    return versions(VersionTables.union(storage(), KeyRange.ALL));
  }

  /** Lists the versions of an iterator, and closes it. */
  static List<String> versions(StorageIterator rows) {
    List<String> found = new ArrayList<>();
    try (rows) {
      for (rows.seek(VersionedKeyCodec.FIRST_VERSION); rows.valid(); rows.next()) {
        found.add(VersionedKeyCodec.key(rows.key()) + "@" + VersionedKeyCodec.revision(rows.key()));
      }
    }
    return found;
  }
}
