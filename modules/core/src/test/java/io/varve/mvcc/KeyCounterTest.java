package io.varve.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.varve.log.Write;
import io.varve.log.file.MemoryLogs;
import io.varve.model.Durability;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.history.RetentionPolicy;
import io.varve.model.status.StoreStatus;
import io.varve.mvcc.gc.PruneRequest;
import io.varve.mvcc.gc.PruneResult;
import io.varve.mvcc.read.KeyCounter;
import io.varve.storage.ColumnFamily;
import io.varve.storage.ForwardingStorageService;
import io.varve.storage.InMemoryStorageService;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests for {@link KeyCounter}, on a store whose clock decides how long each step takes. */
final class KeyCounterTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final int KEYS = 6_000;

  @TempDir private Path directory;
  private final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private final InMemoryStorageService.State engine = new InMemoryStorageService.State();
  private final MemoryLogs logs = new MemoryLogs(1);
  private final AtomicInteger cursors = new AtomicInteger();
  private Duration stepTime = Duration.ZERO;
  private @Nullable MvccStore opened;

  @BeforeEach
  void open() {
    StorageService storage =
        new ForwardingStorageService(InMemoryStorageService.over(engine)) {
          @Override
          public StorageIterator iterate(ColumnFamily family) {
            cursors.incrementAndGet();
            clock.advance(stepTime);
            return super.iterate(family);
          }
        };
    MvccSettings settings =
        MvccStoreContract.settings(directory, Durability.SYNC_ON_COMMIT, logs)
            .with(new RetentionPolicy(1, HOUR, null, null));
    opened = MvccStoreFactory.open(storage, settings, clock, StoreId.of(1), MvccListener.NONE);
  }

  @AfterEach
  void close() {
    store().close();
  }

  @Test
  void advance_afterAnyHistory_isExact() {
    IntStream.range(0, 300).forEach(_ -> put("a", 1, Value.EMPTY));
    put("b/", 5_000, Value.EMPTY);
    store().flush();
    assertCounts(5_001);

    put("b/", 100, Value.of("both flushed and unflushed"));
    put("expiring/", 50, Value.EMPTY.expiringAt(clock.millis() + HOUR.toMillis() / 2));
    StoreCommits.commit(store(), new Write(Key.of("a0"), null));
    assertCounts(5_000);

    StoreCommits.deleteRange(store(), KeyRange.prefix(Key.of("b/1")));
    assertCounts(5_000 - 1_111);

    prune();
    close();
    open();
    assertCounts(5_000 - 1_111);
  }

  @Test
  void advance_whileKeysMove_countsTheRevisionThatItStates() {
    long revision = beginSlowPass();
    assertThat(counter().last()).isEqualTo(new KeyCounter.Result(1_000, null));

    moveAllKeys();
    finishPass();

    assertThat(counter().last()).isEqualTo(new KeyCounter.Result(KEYS, new Revision(revision)));
  }

  @Test
  void advance_letsPruneGoOn_andThenReadsTheNewestVersions() {
    beginSlowPass();
    put("a/", KEYS, Value.of("newer"));

    assertThat(store().status().snapshots().open()).isZero();
    assertThat(prune().versions()).isEqualTo(KEYS);
    finishPass();

    assertThat(counter().last().keys()).isEqualTo(KEYS);
  }

  @Test
  void advance_pausesInProportionToItsWork_andReadsNothingOfAnIdleStore() {
    beginSlowPass();
    finishPass();
    put("b/", 1, Value.EMPTY);

    clock.advance(Duration.ofSeconds(30));
    assertThat(cursorsOf(counter()::advance)).as("during the pause").isZero();
    clock.advance(HOUR);
    assertThat(cursorsOf(counter()::advance)).as("one slice").isOne();

    stepTime = Duration.ZERO;
    assertCounts(KEYS + 1);
    clock.advance(HOUR);
    assertThat(cursorsOf(counter()::advance)).as("without a commit").isZero();
  }

  @Test
  void refreshIfSmall_countsOnlyASmallStoreThatHasChanged() {
    put("a/", 1_500, Value.EMPTY);
    assertThat(refresh().keys()).isEqualTo(1_500);
    StoreStatus unchanged = store().status();
    assertThat(cursorsOf(() -> counter().refreshIfSmall(unchanged))).isZero();

    put("b/", KEYS, Value.EMPTY);
    assertThat(refresh().keys()).isEqualTo(1_500);
  }

  @Test
  void advance_ofAClosedStore_keepsTheLastResult() {
    put("a/", 3, Value.EMPTY);
    assertCounts(3);
    put("b/", 3, Value.EMPTY);
    close();

    counter().advance();

    assertThat(counter().last().keys()).isEqualTo(3);
  }

  /** Writes and flushes the keys, and counts the first step of them. Returns their revision. */
  @CanIgnoreReturnValue
  private long beginSlowPass() {
    put("a/", KEYS, Value.EMPTY);
    store().flush();
    stepTime = Duration.ofMillis(200);
    counter().advance();
    return store().visible().value();
  }

  private void finishPass() {
    for (int i = 0; i < 100 && counter().last().revision() == null; i++) {
      counter().advance();
    }
  }

  private void moveAllKeys() {
    StoreCommits.deleteRange(store(), KeyRange.prefix(Key.of("a/")));
    put("z/", KEYS, Value.EMPTY);
    store().flush();
  }

  private void assertCounts(long keys) {
    clock.advance(HOUR);
    counter().advance();
    assertThat(counter().last()).isEqualTo(new KeyCounter.Result(keys, store().visible()));
  }

  @CanIgnoreReturnValue
  private PruneResult prune() {
    store().flush();
    clock.advance(HOUR.multipliedBy(2));
    return store().prune(PruneRequest.scheduled(HOUR));
  }

  private KeyCounter.Result refresh() {
    return counter().refreshIfSmall(store().status());
  }

  private int cursorsOf(Runnable work) {
    cursors.set(0);
    work.run();
    return cursors.get();
  }

  private void put(String prefix, int count, Value value) {
    StoreCommits.commit(
        store(),
        IntStream.range(0, count)
            .mapToObj(i -> new Write(Key.of(prefix + i), value))
            .toArray(Write[]::new));
  }

  private KeyCounter counter() {
    return store().keyCounter();
  }

  private MvccStore store() {
    return Objects.requireNonNull(opened);
  }
}
