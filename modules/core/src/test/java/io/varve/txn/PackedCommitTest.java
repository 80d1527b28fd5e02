package io.varve.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.SortedWrites;
import io.varve.memtable.MemTableLimits;
import io.varve.memtable.MemTableView;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import io.varve.model.StoreFailure;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.api.ErrorCode;
import io.varve.model.history.Retention;
import io.varve.mvcc.ManualClock;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.expiry.Expiry;
import io.varve.mvcc.prune.LogTrimPolicy;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.read.LatestVersionCheck;
import io.varve.mvcc.read.Snapshot;
import io.varve.txn.bulk.AdaptiveBatchWriter;
import io.varve.txn.options.Isolation;
import io.varve.txn.options.TransactionOptions;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests commits that are packed into a run: in the heap, in the log, and through the flush. */
@Tag("system")
final class PackedCommitTest {
  private static final int KEYS = 60_000;
  private static final MemTableLimits LIMITS = new MemTableLimits(4 << 20, 1_000_000, 64 << 20);

  private final ManualClock clock = new ManualClock(1_000_000);
  private final Random random = new Random(1);
  private final NavigableMap<Key, Value> model = new TreeMap<>();

  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource
  void runsAndSmallCommits_readAlikeFromHeapLogAndTables(Durability durability) {
    Map<Revision, NavigableMap<Key, Value>> states = new TreeMap<>();
    try (TestManager test = open(durability)) {
      for (int round = 0; round < 2; round++) {
        for (int i = 0; i < 6; i++) {
          states.put(writeRandomly(test, i % 3 == 2 ? 5 : 20_000), new TreeMap<>(model));
        }
        assertStates(test, states);

        assertThat(test.store().freeHeap().commits()).isZero();
        assertThat(runs(test.store())).hasSize(4).allMatch(SortedWrites::isInLog);
        assertThat(test.store().memTableBytes()).isLessThan(LIMITS.flushBytes() / 4);
        assertStates(test, states);

        assertThat(test.store().flush().commits()).isEqualTo(6);
        states.keySet().removeIf(_ -> random.nextBoolean());
        assertStates(test, states);
      }
    }
    try (TestManager test = open(durability)) {
      assertStates(test, Map.of(test.store().visible(), model));
    }
  }

  @Test
  void evictedRuns_whoseLoadHasPaused_areFlushed() {
    try (TestManager test = open(Durability.SYNC_ON_COMMIT)) {
      var _ = writeRandomly(test, 20_000);
      assertThat(test.store().freeHeap().commits()).isZero();

      clock.advance(Duration.ofSeconds(4));

      assertThat(test.store().freeHeap().commits()).isOne();
    }
  }

  @Test
  void evictedRuns_thatAreReadOften_areFlushed() {
    try (TestManager test = open(Durability.SYNC_ON_COMMIT)) {
      var _ = writeRandomly(test, 20_000);
      assertThat(test.store().freeHeap().commits()).isZero();

      model.keySet().stream().limit(2_000).forEach(test::get);

      assertThat(test.store().freeHeap().commits()).isOne();
    }
  }

  @Test
  void cursorOverAnEvictedRun_outlivesItsLog() {
    try (TestManager test = open(Durability.SYNC_ON_COMMIT)) {
      Revision written = execute(test, view -> putAll(view, 0, 30_000, 1));
      var _ = test.store().freeHeap();
      try (Snapshot state = test.store().snapshot();
          LatestVersionCheck versions = state.checkVersions(KeyRange.ALL)) {
        test.put(key(0), "later");
        var _ = test.store().flush();
        clock.advance(Duration.ofSeconds(1));
        var everything =
            new PruneRequest(
                new Retention(1, Duration.ZERO),
                KeyRange.ALL,
                false,
                Duration.ofMinutes(1),
                LogTrimPolicy.PRUNED);

        assertThat(test.store().prune(everything).progress().logRecordsUpTo())
            .isGreaterThan(written);
        assertThat(versions.isReplaced(new Expiry(1, written, key(29_000)))).isFalse();
      }
    }
  }

  @Test
  void evictedRun_inADamagedLog_isNeverReadWrongly() throws IOException {
    TestManager test = open(Durability.SYNC_ON_COMMIT);
    var _ = writeRandomly(test, 20_000);
    var _ = test.store().freeHeap();
    try (Stream<Path> files = Files.walk(directory.resolve("log"));
        var segment =
            new RandomAccessFile(
                files
                    .filter(file -> file.toString().endsWith(".log"))
                    .max(Comparator.naturalOrder())
                    .orElseThrow()
                    .toFile(),
                "rw")) {
      segment.seek(100_000);
      segment.writeLong(0x5555_5555_5555_5555L);
    }

    StoreFailure.expect(ErrorCode.STORAGE_CORRUPTED, () -> scan(test, ReadPoint.LATEST, false));
    StoreFailure.expect(ErrorCode.STORAGE_CORRUPTED, test.store()::flush);
    test.manager().abandon("The log is damaged.");
  }

  @Test
  void expiriesOfARun_askForAFlushWhenDue_andAreThenDeleted() {
    try (TestManager test = open(Durability.SYNC_ON_COMMIT)) {
      AdaptiveBatchWriter load = test.manager().bulkWriter(0, null, null, _ -> {});
      for (int i = 0; i < 10_000; i++) {
        load.put(
            key(i), i % 2 == 0 ? Value.of("v") : Value.of("v").expiringAt(clock.millis() + 1_000));
      }
      var _ = load.finish();
      test.put(key(1), "kept");
      MemTableView unflushed = test.store().commits().memTables().view();
      assertThat(unflushed.hasOverdueRuns(clock.millis())).isFalse();

      clock.advance(Duration.ofSeconds(2));
      assertThat(unflushed.hasOverdueRuns(clock.millis())).isTrue();
      assertThat(test.store().freeHeap().commits()).isEqualTo(2);
      var deleter = new ExpiredKeyDeleter(test.store(), test.manager());
      int deleted = 0;
      do {
        deleted += deleter.expireOverdue();
      } while (deleter.isBehind());

      assertThat(deleted).isEqualTo(4_999);
      assertThat(test.get(key(1))).isEqualTo("kept");
    }
  }

  @Test
  void largeTransaction_conflictsOnlyWithWritesOfItsKeys() {
    Map<String, Consumer<WriteView>> others =
        Map.of(
            "written", view -> view.put(key(2_500), Value.EMPTY),
            "read", view -> view.put(key(3_501), Value.EMPTY),
            "in a deleted range", view -> view.deleteRange(new KeyRange(key(2_500), key(2_501))),
            "none of a deleted range", view -> view.deleteRange(new KeyRange(key(6_000), null)),
            "in a run", view -> putAll(view, 5_998, 30_000, 1),
            "none", view -> view.put(key(2_501 + 6_000), Value.EMPTY),
            "none of a run", view -> putAll(view, 6_000, 30_000, 1));
    try (TestManager test = open(Durability.SYNC_ON_INTERVAL)) {
      others.forEach(
          (name, other) -> {
            test.put(key(2_500), "there");
            try (Transaction large = test.begin(Isolation.SERIALIZABLE)) {
              putAll(large, 0, 6_000, 2);
              for (int i = 1; i < 6_000; i += 2) {
                var _ = large.get(key(i));
              }
              var _ = execute(test, other);

              assertThat(large.commit())
                  .as(name)
                  .isInstanceOf(
                      name.startsWith("none")
                          ? CommitResult.Committed.class
                          : CommitResult.Conflicted.class);
            }
          });
    }
  }

  @Test
  void largeTransaction_scansRollsBackAndAppends() {
    try (TestManager test = open(Durability.SYNC_ON_INTERVAL);
        Transaction large = test.begin(Isolation.SERIALIZABLE)) {
      putAll(large, 0, 10_000, 1);
      int savepoint = large.savepoint();
      large.deleteRange(new KeyRange(key(100), key(9_900)));
      assertThat(large.count(KeyRange.ALL, Long.MAX_VALUE).keys()).isEqualTo(200);
      large.rollbackTo(savepoint);
      large.delete(key(9_999));
      var _ = large.append(Key.of("a/"), Value.of("appended"));

      ScanPage last = large.scan(KeyRange.ALL, new ScanOptions(2, Long.MAX_VALUE, true, false));
      assertThat(last.entries()).map(Entry::key).containsExactly(key(9_998), key(9_997));
      var committed = (CommitResult.Committed) large.commit();

      assertThat(runs(test.store())).singleElement().returns(10_000, List::size);
      assertThat(test.get(committed.generatedKeys().getFirst())).isEqualTo("appended");
      assertThat(scan(test, ReadPoint.LATEST, false)).hasSize(10_000);
    }
  }

  private TestManager open(Durability durability) {
    return TestManager.open(
        directory, MvccSettings.defaults(directory).with(durability).with(LIMITS), clock);
  }

  private static List<SortedWrites> runs(MvccStore store) {
    return store.commits().memTables().view().runs().toList();
  }

  private static Key key(int number) {
    return Key.of("k/" + (1_000_000 + number));
  }

  private static void putAll(WriteView view, int from, int to, int step) {
    for (int i = from; i < to; i += step) {
      view.put(key(i), Value.of("v"));
    }
  }

  private static Revision execute(TestManager test, Consumer<WriteView> work) {
    return test.manager()
        .execute(
            TransactionOptions.DEFAULTS.with(Duration.ofMinutes(5)),
            view -> {
              work.accept(view);
              return true;
            })
        .revision();
  }

  /** Puts, deletes, a few values longer than a block, and now and then the delete of a range. */
  private Revision writeRandomly(TestManager test, int writes) {
    return execute(
        test,
        view -> {
          if (model.size() > 30_000 && random.nextBoolean()) {
            int from = random.nextInt(KEYS);
            view.deleteRange(new KeyRange(key(from), key(from + 500)));
            model.subMap(key(from), key(from + 500)).clear();
          }
          for (int i = 0; i < writes; i++) {
            Key key = key(random.nextInt(KEYS));
            byte[] bytes = new byte[random.nextInt(i % 5_000 == 0 ? 100_000 : 40)];
            random.nextBytes(bytes);
            if (i % 10 == 9) {
              view.delete(key);
              model.remove(key);
            } else {
              Value value = Value.wrap(bytes, i % 7 == 0 ? "text/plain" : null);
              view.put(key, value);
              model.put(key, value);
            }
          }
        });
  }

  private void assertStates(TestManager test, Map<Revision, NavigableMap<Key, Value>> states) {
    states.forEach(
        (revision, state) -> {
          var point = new ReadPoint.AtRevision(revision);
          boolean reverse = random.nextBoolean();
          assertThat(scan(test, point, reverse))
              .isEqualTo(List.copyOf((reverse ? state.descendingMap() : state).entrySet()));
          for (int i = 0; i < 100; i++) {
            Key key = key(random.nextInt(KEYS));
            Entry found = test.manager().read(point, view -> view.get(key));
            assertThat(found == null ? null : found.value()).isEqualTo(state.get(key));
          }
        });
  }

  private static List<Map.Entry<Key, Value>> scan(
      TestManager test, ReadPoint point, boolean reverse) {
    List<Map.Entry<Key, Value>> all = new ArrayList<>();
    var options = new ScanOptions(10_000, Long.MAX_VALUE, reverse, false);
    for (KeyRange rest = KeyRange.ALL; rest != null; ) {
      KeyRange range = rest;
      ScanPage page = test.manager().read(point, view -> view.scan(range, options));
      page.entries().forEach(entry -> all.add(Map.entry(entry.key(), entry.value())));
      rest = page.rest();
    }
    return all;
  }
}
