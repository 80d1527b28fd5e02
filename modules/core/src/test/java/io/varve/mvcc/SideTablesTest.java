package io.varve.mvcc;

import static io.varve.log.codec.TestCommits.delete;
import static io.varve.log.codec.TestCommits.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.Write;
import io.varve.log.file.MemoryLogs;
import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.MirrorPosition;
import io.varve.model.StoreFailure;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.api.ErrorCode;
import io.varve.model.history.HistoryEntry;
import io.varve.model.history.Retention;
import io.varve.mvcc.expiry.Expiry;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.read.Snapshot;
import io.varve.mvcc.table.MetaRow;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageIterator;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tables in {@code meta} must be bounded by what the store retains. */
final class SideTablesTest extends CrashFixture {
  private static final long START_MS = 1_700_000_000_000L;
  private static final Duration MONTH = Duration.ofDays(30);
  private static final Duration BUDGET = Duration.ofMinutes(1);

  private final ManualClock clock = new ManualClock(START_MS);
  private final MemoryLogs logs = new MemoryLogs(1);
  private final Random random = new Random(1);

  @Override
  RestartableStorage newLives() {
    return new RestartableRocksDb(directory);
  }

  @BeforeEach
  void open() {
    MvccSettings settings = MvccStoreContract.settings(directory, Durability.SYNC_ON_COMMIT, logs);
    var _ =
        openOver(
            lives.open(),
            engine ->
                MvccStoreFactory.open(engine, settings, clock, StoreId.of(1), MvccListener.NONE));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void expiringKeys_deletedPrunedAndCompacted_leaveNothing(boolean asRange) {
    List<String> keys = IntStream.range(0, 5_000).mapToObj(_ -> longKey()).toList();
    StoreCommits.commit(store(), keys.stream().map(this::expiring).toArray(Write[]::new));
    store().flush();
    if (asRange) {
      StoreCommits.deleteRange(store(), KeyRange.ALL);
    } else {
      StoreCommits.commit(store(), keys.stream().map(key -> delete(key)).toArray(Write[]::new));
    }

    flushAndPrune();
    store().compaction().compact();

    // Only the bounds of the safe points stay, in two rows. Their number is limited.
    long boundBytes =
        store().retention().safePoints().byKey().parts().stream()
            .mapToLong(part -> part.range().first().length())
            .sum();
    assertThat(
            storage().stats().liveSstBytes()
                + storage().stats().memory().memtableBytes()
                - 2 * boundBytes)
        .isLessThan(100_000);
    assertThat(rows("expiry/")).isZero();
  }

  private String longKey() {
    byte[] bytes = new byte[500];
    random.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  @Test
  void flush_writesAnExpiryOnlyForTheNewestVersion() {
    StoreCommits.commit(store(), expiring("a"), expiring("b"), expiring("c"), expiring("d"));
    long renewed = StoreCommits.commit(store(), expiring("a"), put("b", "permanent"), delete("c"));
    StoreCommits.deleteRange(store(), KeyRange.prefix(Key.of("d")));

    store().flush();

    assertThat(dueInAMonth()).extracting(due -> due.revision().value()).containsExactly(renewed);
  }

  @Test
  void prune_keepsTheExpiryOfTheNewestVersion() {
    flushAndPrune();
    StoreCommits.commit(store(), expiring("a"));
    store().flush();
    long renewed = StoreCommits.commit(store(), expiring("a"));

    flushAndPrune();

    assertThat(dueInAMonth()).extracting(due -> due.revision().value()).containsExactly(renewed);
  }

  @Test
  void prune_removesTimeIndexRowsWithoutVersions() {
    for (int round = 0; round < 2; round++) {
      for (int second = 0; second < 700; second++) {
        clock.advance(Duration.ofSeconds(1));
        StoreCommits.commit(store(), put(second == 300 ? "kept" + round : "lease", "v"));
      }
      flushAndPrune();
    }

    assertThat(rows("time/")).as("the first, two with a version, and the last two").isEqualTo(5);
    try (Snapshot now = store().snapshot()) {
      assertThat(now.history(Key.of("kept0"), 9))
          .extracting(HistoryEntry::time)
          .containsExactly(atSecond(301));
      assertThat(now.history(Key.of("kept1"), 9))
          .extracting(HistoryEntry::time)
          .containsExactly(atSecond(1_001));
    }
    for (int second : new int[] {1, 2, 301, 302, 1_398, 1_399}) {
      try (Snapshot past = store().snapshotEvenIfPruned(atSecond(second))) {
        StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> past.get(Key.of("lease")));
        assertThat(past.get(Key.of("kept0")) != null).isEqualTo(second >= 301);
      }
    }
    try (Snapshot last = store().snapshotEvenIfPruned(atSecond(1_400))) {
      last.requireExact(KeyRange.ALL);
    }
  }

  @Test
  void stateOfAMirror_takesOneRowHoweverOftenItIsFlushed() {
    IdempotencyId id = MirrorPosition.idOf("mirror");
    for (int i = 0; i < 3; i++) {
      clock.advance(Duration.ofSeconds(1));
      StoreCommits.keep(store(), IdempotencyRecord.of(id, MirrorPosition.FOREVER, new byte[i]));
      store().flush();
    }

    assertThat(List.of(rows("outcome/"), rows("outcome-end/"))).containsOnly(1);
  }

  private static Instant atSecond(int second) {
    return Instant.ofEpochMilli(START_MS).plusSeconds(second);
  }

  private Write expiring(String key) {
    Value value = Value.wrap(new byte[1], "text/plain");
    return new Write(Key.of(key), value.expiringAt(clock.millis() + MONTH.toMillis()));
  }

  private void flushAndPrune() {
    store().flush();
    PruneRequest request = new PruneRequest(new Retention(1, Duration.ZERO), false, BUDGET);
    assertThat(store().prune(request).complete()).isTrue();
  }

  private List<Expiry> dueInAMonth() {
    clock.advance(MONTH);
    return store().expiries().expired(10, _ -> true);
  }

  private int rows(String table) {
    byte[] prefix = new MetaRow(table).key();
    int count = 0;
    try (StorageIterator rows = storage().iterate(ColumnFamily.META, prefix)) {
      for (rows.seek(prefix); rows.valid(); rows.next()) {
        count++;
      }
    }
    return count;
  }
}
