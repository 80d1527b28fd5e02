package io.varve.mvcc.flush;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.Write;
import io.varve.model.Key;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.mvcc.ManualClock;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.MvccStoreFactory;
import io.varve.mvcc.StoreCommits;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.storage.ForwardingStorageService;
import io.varve.storage.InMemoryStorageService;
import io.varve.storage.StorageService;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests for {@link CompactionPostponement} in a store. */
final class CompactionPostponementTest {
  private static final int LARGE = (int) CompactionPostponement.LARGE_FLUSH_BYTES;

  @TempDir private Path directory;
  private final List<Boolean> changes = new ArrayList<>();
  private MvccStore store;

  @BeforeEach
  void open() {
    StorageService storage =
        new ForwardingStorageService(InMemoryStorageService.create()) {
          @Override
          public void postponeCompaction(boolean postpone) {
            changes.add(postpone);
            super.postponeCompaction(postpone);
          }
        };
    MvccSettings settings = MvccSettings.defaults(directory).with(Durability.SYNC_ON_INTERVAL);
    store =
        MvccStoreFactory.open(
            storage, settings, new ManualClock(1), StoreId.of(1), MvccListener.NONE);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void postponement_startsWithALargeFlush_andEndsAfterAQuietPruneInterval() {
    flush(100);
    prune();
    assertThat(changes).isEmpty();

    flush(LARGE);
    prune();
    flush(LARGE);
    prune();
    flush(100);
    assertThat(changes).containsExactly(true);

    prune();
    assertThat(changes).containsExactly(true, false);
  }

  @Test
  void postponement_staysOffWhileForbidden() {
    flush(LARGE);

    store.compaction().allowPostponedCompaction(false);
    flush(LARGE);
    store.compaction().allowPostponedCompaction(true);
    assertThat(changes).containsExactly(true, false);

    flush(LARGE);
    assertThat(changes).containsExactly(true, false, true);
  }

  private void flush(int bytes) {
    StoreCommits.commit(store, new Write(Key.of("k"), Value.wrap(new byte[bytes], null)));
    store.flush();
  }

  private void prune() {
    store.prune(PruneRequest.scheduled(Duration.ofMinutes(1)));
  }
}
