package io.varve.mvcc;

import static io.varve.log.codec.TestCommits.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.Write;
import io.varve.log.file.MemoryLogs;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.StoreFailure;
import io.varve.model.StoreId;
import io.varve.model.api.Durability;
import io.varve.model.api.ErrorCode;
import io.varve.model.history.HistoryEntry;
import io.varve.model.history.Retention;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.read.CommitTimes;
import io.varve.mvcc.read.Snapshot;
import io.varve.storage.InMemoryStorageService;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests for {@link CommitTimes} through a store whose log is trimmed and that was pruned. */
final class ReadByTimeTest {
  private static final long START_MS = 1_700_000_000_000L;
  private static final Duration BUDGET = Duration.ofMinutes(1);

  @TempDir Path directory;

  private final ManualClock clock = new ManualClock(START_MS);
  private MvccStore store;

  @BeforeEach
  void open() {
    store =
        MvccStoreFactory.open(
            InMemoryStorageService.create(),
            MvccStoreContract.settings(directory, Durability.SYNC_ON_COMMIT, new MemoryLogs(1)),
            clock,
            StoreId.of(1),
            MvccListener.NONE);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void snapshotAt_everyMillisecondOfASecond() {
    commitAt(250, put("order", "open"));
    commitAt(600, put("order", "paid"));
    commitAt(601, put("order", "void"));
    forgetTheLog();

    for (int ms = 0; ms < 1_200; ms++) {
      assertThat(readAt("order", ms))
          .as("after %d ms", ms)
          .isEqualTo(ms < 250 ? "nothing" : ms < 600 ? "open" : ms < 601 ? "paid" : "void");
    }
    assertThat(timesInHistory("order")).containsExactly(601L, 600L, 250L);
  }

  @Test
  void snapshotAt_belowTheSafePoint() {
    commitAt(100, put("a", "1"), put("kept", "1"));
    commitAt(1_100, put("a", "2"));
    commitAt(1_200, put("a", "3"), put("kept too", "3"));
    commitAt(2_100, put("a", "4"));
    commitAt(2_200, put("a", "5"));
    commitAt(3_100, put("a", "6"));
    forgetTheLog();
    Snapshot reader = store.snapshotAt(new Revision(4));
    pruneAllButTheNewest();

    assertThat(readAt("a", 2_100)).as("what is in use").isEqualTo("4");
    assertThat(readAt("a", 2_199)).isEqualTo("4");
    for (long ms : new long[] {100, 999, 1_099, 1_100, 1_999, 2_099, 2_200}) {
      expectPruned(ms);
    }
    assertThat(readAt("a", 99)).isEqualTo("nothing");
    assertThat(readAt("a", 3_100)).isEqualTo("6");
    assertThat(timesInHistory("kept")).as("in the first second").containsExactly(100L);
    assertThat(timesInHistory("kept too")).containsExactly(1_200L);

    reader.close();
    pruneAllButTheNewest();
    for (long ms : new long[] {100, 999, 1_100, 2_000, 2_100, 2_199, 2_200, 3_099}) {
      expectPruned(ms);
    }
    assertThat(readAt("a", 3_100)).isEqualTo("6");
  }

  private void commitAt(long ms, Write... writes) {
    clock.set(START_MS + ms);
    StoreCommits.commit(store, writes);
  }

  /** Leaves nothing of the commits so far but SST files. */
  private void forgetTheLog() {
    store.flush();
    commitAt(60_000, put("later", MvccStoreContract.filling(""))); // the newest file stays
    store.flush();
    store.prune(PruneRequest.reclaimingSpace(BUDGET));
  }

  private void pruneAllButTheNewest() {
    Retention newest = new Retention(1, Duration.ZERO);
    store.prune(new PruneRequest(newest, false, BUDGET));
  }

  private @Nullable String readAt(String key, long ms) {
    try (Snapshot snapshot =
        store.snapshotEvenIfPruned(Instant.ofEpochMilli(START_MS + ms)).requireAnyExact()) {
      Entry entry = snapshot.get(Key.of(key));
      return entry == null ? "nothing" : entry.value().utf8();
    }
  }

  private void expectPruned(long ms) {
    StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> readAt("a", ms));
  }

  private List<Long> timesInHistory(String key) {
    try (Snapshot snapshot = store.snapshot()) {
      return snapshot.history(Key.of(key), 9).stream()
          .map(HistoryEntry::time)
          .map(time -> time.toEpochMilli() - START_MS)
          .toList();
    }
  }
}
