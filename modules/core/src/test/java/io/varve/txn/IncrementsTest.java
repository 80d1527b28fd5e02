package io.varve.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.log.file.MemoryLogs;
import io.varve.log.segment.ControlledLogs;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.MirroredRange;
import io.varve.model.ScanOptions;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.mvcc.recovery.CommitLogOptions;
import io.varve.txn.options.Isolation;
import io.varve.txn.options.TransactionOptions;
import io.varve.txn.simulation.SimulationClock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@link WriteView#increment}. */
@Timeout(60)
final class IncrementsTest {
  private static final Key TOTAL = Key.of("total");
  private static final Key OTHER = Key.of("other");

  private final SimulationClock clock = new SimulationClock();
  private final ControlledLogs log = new ControlledLogs(new MemoryLogs(1));

  @TempDir Path directory;
  private TestManager store;

  @BeforeEach
  void open() {
    var settings = TransactionFixture.settings(directory, Durability.SYNC_ON_COMMIT);
    store = TestManager.open(directory, settings.with(new CommitLogOptions(log, 64 << 10)), clock);
  }

  @AfterEach
  void close() {
    log.open();
    store.close();
  }

  private Executed<Boolean> write(Consumer<WriteView> work) {
    return store
        .manager()
        .execute(
            TransactionOptions.DEFAULTS,
            view -> {
              work.accept(view);
              return true;
            });
  }

  private @Nullable Value total() {
    Entry entry = store.manager().read(ReadPoint.LATEST, view -> view.get(TOTAL));
    return entry == null ? null : entry.value();
  }

  @ParameterizedTest
  @EnumSource(names = {"SERIALIZABLE", "SNAPSHOT"})
  void commit_addsToTheNewestValue_evenIfItIsFlushed(Isolation isolation) {
    store.put(TOTAL, "1");
    try (Transaction late = store.begin(isolation)) {
      late.increment(TOTAL, 5);
      late.increment(TOTAL, -2);
      store.put(TOTAL, "100");
      var _ = store.store().flush();

      assertThat(late.commit()).isInstanceOf(CommitResult.Committed.class);
    }
    assertThat(store.get(TOTAL)).isEqualTo("103");
  }

  @Test
  void commits_thatAwaitOneSync_buildOnEachOther_withoutAConflict() {
    log.shut();
    var commits =
        IntStream.range(0, 16)
            .mapToObj(
                _ ->
                    CompletableFuture.supplyAsync(
                        () -> write(view -> view.increment(TOTAL, 1)), Thread::startVirtualThread))
            .toList();
    await().until(() -> store.store().commits().lastOrdered() == 16);
    log.open();

    assertThat(commits).allSatisfy(commit -> assertThat(commit.join().attempts()).isOne());
    assertThat(store.get(TOTAL)).isEqualTo("16");
  }

  @ParameterizedTest
  @ValueSource(strings = {"before", "get", "scan", "count", "touch"})
  void read_ofTheKey_conflictsWithAnotherIncrement(String read) {
    try (Transaction late = store.begin(Isolation.SERIALIZABLE)) {
      if (read.equals("before")) {
        assertThat(late.get(TOTAL)).isNull();
      }
      late.increment(TOTAL, 5);
      switch (read) {
        case "get" -> assertThat(TestManager.text(late.get(TOTAL))).isEqualTo("5");
        case "scan" ->
            assertThat(late.scan(KeyRange.ALL, ScanOptions.first(9)).entries()).hasSize(1);
        case "count" -> assertThat(late.count(KeyRange.ALL, 9).keys()).isOne();
        case "touch" -> assertThat(late.touch(TOTAL, Value.NEVER)).isTrue();
        default -> {}
      }
      write(view -> view.increment(TOTAL, 1));

      assertThat(late.commit()).isInstanceOf(CommitResult.Conflicted.class);
    }
    assertThat(store.get(TOTAL)).isEqualTo("1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"9223372036854775807", "ten", "1.5", ""})
  void commit_withAnOverflowOrNoNumber_failsAndWritesNothing(String value) {
    try (Transaction late = store.begin(Isolation.SERIALIZABLE)) {
      late.increment(TOTAL, 1);
      late.put(OTHER, Value.EMPTY);
      store.put(TOTAL, value);

      assertThatThrownBy(late::commit)
          .hasMessageContaining("total")
          .isInstanceOfSatisfying(
              StoreException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_A_NUMBER));
      assertThat(late.state()).isEqualTo(TransactionState.ROLLED_BACK);
    }
    assertThat(store.get(OTHER)).isNull();
    store.put(OTHER, "the store is still writable");
  }

  @Test
  void failure_isReportedOnlyOnceItsCauseIsVisible() {
    try (Transaction late = store.begin(Isolation.SERIALIZABLE)) {
      late.increment(TOTAL, 1);
      log.shut();
      Thread.startVirtualThread(() -> store.put(TOTAL, "ten"));
      await().until(() -> store.store().commits().lastOrdered() == 1);
      var seen = new AtomicReference<@Nullable String>();
      Thread committer =
          Thread.startVirtualThread(
              () -> {
                assertThatThrownBy(late::commit).isInstanceOf(StoreException.class);
                seen.set(store.get(TOTAL));
              });
      await()
          .until(() -> !committer.isAlive() || committer.getState() == Thread.State.TIMED_WAITING);
      log.open();

      await().until(() -> !committer.isAlive());
      assertThat(seen).hasValue("ten");
    }
  }

  @Test
  void sum_keepsTypeAndExpiry_andAnExpiredKeyCountsAsZero() {
    long expiryMs = clock.millis() + 1_000;
    write(view -> view.put(TOTAL, typed("7").expiringAt(expiryMs)));
    write(view -> view.increment(TOTAL, 1));
    assertThat(total()).isEqualTo(typed("8").expiringAt(expiryMs));

    try (Transaction late = store.begin(Isolation.SERIALIZABLE)) {
      late.increment(TOTAL, 1);
      clock.move(1_000);
      assertThat(late.commit()).isInstanceOf(CommitResult.Committed.class);
    }
    assertThat(total()).isEqualTo(Value.wrap(new byte[] {'1'}, null));
  }

  @Test
  void commit_intoAMirroredRange_isRefused() {
    store.manager().mirrors().attach(new MirroredRange("m", TOTAL, TOTAL), false);

    assertThatThrownBy(() -> write(view -> view.increment(TOTAL, 1)))
        .hasMessageContaining("mirror");
    assertThat(total()).isNull();
  }

  private static Value typed(String number) {
    return Value.wrap(number.getBytes(StandardCharsets.US_ASCII), "application/json");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5_000})
  void commit_withPutsAndGeneratedKeys_writesThemAll(int puts) {
    store.put(TOTAL, "1");
    Executed<Boolean> commit =
        write(
            view -> {
              view.increment(TOTAL, 2);
              var _ = view.append(Key.of("log/"), Value.of("line"));
              IntStream.range(0, puts).forEach(i -> view.put(Key.of("u" + i), Value.EMPTY));
            });
    var _ = store.store().flush();

    assertThat(store.get(TOTAL)).isEqualTo("3");
    assertThat(store.get(commit.generatedKeys().getFirst())).isEqualTo("line");
    assertThat(
            store.manager().read(ReadPoint.LATEST, view -> view.count(KeyRange.ALL, 9_999)).keys())
        .isEqualTo(puts + 2);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void randomOperations_withSavepoints_agreeWithAMap(long seed) {
    Random random = new Random(seed);
    NavigableMap<Key, Long> model = new TreeMap<>();
    for (int round = 0; round < 200; round++) {
      try (Transaction transaction = store.begin(Isolation.SERIALIZABLE)) {
        List<Map<Key, Long>> savepoints = new ArrayList<>();
        for (int step = random.nextInt(12); step > 0; step--) {
          applyAny(random, transaction, model, savepoints);
        }
        assertThat(transaction.commit()).isInstanceOf(CommitResult.Committed.class);
      }
      Map<Key, Long> stored = store.manager().read(ReadPoint.LATEST, IncrementsTest::numbers);
      assertThat(stored).isEqualTo(model);
    }
  }

  private static void applyAny(
      Random random,
      Transaction transaction,
      NavigableMap<Key, Long> model,
      List<Map<Key, Long>> saved) {
    Key key = Key.of("k" + random.nextInt(4));
    long number = random.nextInt(-9, 9);
    switch (random.nextInt(12)) {
      case 0 -> {
        transaction.put(key, Value.of(Long.toString(number)));
        model.put(key, number);
      }
      case 1 -> {
        transaction.delete(key);
        model.remove(key);
      }
      case 2 -> {
        transaction.deleteRange(new KeyRange(key, null));
        model.tailMap(key).clear();
      }
      case 3 ->
          assertThat(TestManager.text(transaction.get(key)))
              .isEqualTo(Objects.toString(model.get(key), null));
      case 4 -> assertThat(numbers(transaction)).isEqualTo(model);
      case 5, 6 -> {
        saved.add(Map.copyOf(model));
        assertThat(transaction.savepoint()).isEqualTo(saved.size());
      }
      case 7 -> {
        if (!saved.isEmpty()) {
          saved.subList(random.nextInt(saved.size()) + 1, saved.size()).clear();
          transaction.rollbackTo(saved.size());
          model.clear();
          model.putAll(saved.getLast());
        }
      }
      default -> {
        transaction.increment(key, number);
        model.merge(key, number, Long::sum);
      }
    }
  }

  private static Map<Key, Long> numbers(ReadView view) {
    Map<Key, Long> numbers = new TreeMap<>();
    for (Entry entry : view.scan(KeyRange.ALL, ScanOptions.first(9)).entries()) {
      numbers.put(entry.key(), TestManager.number(entry));
    }
    return numbers;
  }
}
