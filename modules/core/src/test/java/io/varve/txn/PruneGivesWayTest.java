package io.varve.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.model.Key;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.MvccStoreFactory;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.prune.PruneResult;
import io.varve.storage.ColumnFamily;
import io.varve.storage.ForwardingStorageService;
import io.varve.storage.InMemoryStorageService;
import io.varve.storage.SstIngestion;
import io.varve.storage.StorageIterator;
import io.varve.txn.bulk.AdaptiveBatchWriter;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a flush requested during a prune runs between two steps of the prune. */
@Timeout(60)
final class PruneGivesWayTest {
  /** More than one step of a prune looks at. */
  private static final int KEYS = 30_000;

  @TempDir Path directory;

  /** The uses of the versions, in order. Each step of a prune opens a cursor. */
  private final List<String> events = new CopyOnWriteArrayList<>();

  private final List<Thread> flushers = new CopyOnWriteArrayList<>();

  @Test
  void prune_yieldsToAFlushBetweenSteps() throws Exception {
    var storage =
        new ForwardingStorageService(InMemoryStorageService.create()) {
          @Override
          public SstIngestion ingest(ColumnFamily family) {
            if (family == ColumnFamily.VERSIONS) {
              events.add("ingest by " + Thread.currentThread().getName());
            }
            return super.ingest(family);
          }

          @Override
          public StorageIterator iterate(
              ColumnFamily family, byte @Nullable [] from, byte @Nullable [] to) {
            if (family == ColumnFamily.VERSIONS) {
              events.add("step");
              flushers.forEach(PruneGivesWayTest::startAndAwaitBlocked);
              flushers.clear();
            }
            return super.iterate(family, from, to);
          }
        };
    try (MvccStore store =
            MvccStoreFactory.open(
                storage, settings(), Clock.systemUTC(), TestManager.ID, MvccListener.NONE);
        var manager = TestManager.start(store, TransactionSettings.DEFAULTS, System::nanoTime)) {
      putAll(manager);
      store.flush();
      putAll(manager);
      store.flush();
      TestManager.put(manager, Key.of("key-0"), "later");
      events.clear();
      Thread flusher = Thread.ofPlatform().name("flush").unstarted(store::flush);
      flushers.add(flusher);

      PruneResult pruned = store.prune(PruneRequest.scheduled(Duration.ofMinutes(1)));
      flusher.join();

      assertThat(pruned.complete()).isTrue();
      assertThat(pruned.versions()).isEqualTo(KEYS);
      String removal = "ingest by " + Thread.currentThread().getName();
      assertThat(events).startsWith("step", "ingest by flush", "step", removal);
      assertThat(store.prune(PruneRequest.scheduled(Duration.ofMinutes(1))).versions())
          .as("what the flush has superseded")
          .isOne();
    }
  }

  private MvccSettings settings() {
    return TestManager.smallSettings(directory, Durability.FLUSH_ONLY)
        .with(MvccSettings.defaults(directory).limits().memTables());
  }

  private static void putAll(StoreTransactionManager manager) {
    AdaptiveBatchWriter writer = manager.bulkWriter(KEYS, null, null, _ -> {});
    for (int i = 0; i < KEYS; i++) {
      writer.put(Key.of("key-" + i), Value.of("value"));
    }
    writer.finish();
  }

  /** Blocked on the lock that the caller holds. */
  private static void startAndAwaitBlocked(Thread thread) {
    thread.start();
    while (thread.getState() != Thread.State.WAITING) {
      Thread.onSpinWait();
    }
  }
}
