package io.varve.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.memtable.MemTableLimits;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.MirroredRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.StoreFailure;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.api.ErrorCode;
import io.varve.model.history.DiffPage;
import io.varve.model.history.Difference;
import io.varve.model.history.Retention;
import io.varve.model.history.RevertSummary;
import io.varve.mvcc.ManualClock;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.read.Snapshot;
import io.varve.mvcc.read.Timeline;
import io.varve.storage.CountingStorage;
import io.varve.storage.InMemoryStorageService;
import io.varve.txn.options.TransactionOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests reverts under concurrent writes, and the cost of diffs and timelines. */
final class RevertTest {
  private static final KeyRange CONFIG = KeyRange.prefix(Key.of("config/"));
  private static final int KEYS = 30_000;

  private final CountingStorage storage = new CountingStorage(InMemoryStorageService.create());
  private final TransactionFixture fixture;

  RevertTest(@TempDir Path directory) {
    fixture =
        new TransactionFixture(
            storage,
            TransactionFixture.settings(directory, Durability.SYNC_ON_INTERVAL)
                .with(new MemTableLimits(64 << 20, 1_000_000, 128 << 20)),
            TransactionSettings.DEFAULTS);
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  private static ReadPoint at(long revision) {
    return new ReadPoint.AtRevision(new Revision(revision));
  }

  @ParameterizedTest
  @CsvSource({"config/a, true", "config/same, true", "config/new, true", "other, false"})
  void revert_conflictsWithEveryWriteInItsRange(String written, boolean conflicts) {
    fixture.put("config/same", "v");
    long good = fixture.put("config/a", "good");
    fixture.put("config/a", "bad");

    try (Transaction transaction = fixture.begin()) {
      var _ =
          transaction.revert(
              new RevertRequest.ToState(CONFIG, at(good), null, RevertRequest.Options.STRICT),
              _ -> {});
      fixture.put(written, "meanwhile");

      assertThat(transaction.commit() instanceof CommitResult.Conflicted).isEqualTo(conflicts);
    }
  }

  @Test
  void guardedRevert_isRefusedWhenItIsRetriedAfterAWrite() {
    long good = fixture.put("config/a", "good");
    var request =
        new RevertRequest.ToState(
            CONFIG,
            at(good),
            new Revision(fixture.put("config/a", "bad")),
            RevertRequest.Options.STRICT);
    Function<WriteView, Long> overtaken =
        view -> {
          var _ = view.revert(request, _ -> {});
          return fixture.put("config/b", "meanwhile");
        };

    assertThatThrownBy(() -> fixture.manager.execute(TransactionOptions.DEFAULTS, overtaken))
        .hasMessageContaining("key config/b was written");
    assertThat(fixture.get("config/a")).isEqualTo("bad");
  }

  @Test
  void revert_keepsTheCurrentExpiryOfALiveKey_andItsGuardIgnoresRenewals() {
    ManualClock clock = (ManualClock) fixture.store.clock();
    write(
        List.of("config/renewed", "config/changed"),
        Value.of("then").expiringAt(clock.millis() + 4_000));
    long good = fixture.store.visible().value();
    long later = clock.millis() + 3_600_000;
    write(List.of("config/changed"), Value.of("now").expiringAt(later));
    Revision seen = fixture.store.visible();
    write(List.of("config/renewed"), Value.of("then").expiringAt(later));
    clock.advance(Duration.ofSeconds(5));
    var request = new RevertRequest.ToState(CONFIG, at(good), null, RevertRequest.Options.STRICT);

    RevertSummary summary =
        fixture
            .manager
            .execute(TransactionOptions.DEFAULTS, view -> view.revert(request, _ -> {}))
            .result();

    assertThat(
            List.of(
                summary.counts().changed(),
                summary.counts().removed(),
                summary.counts().leftAlone()))
        .containsExactly(1L, 0L, 1L);
    try (Snapshot now = fixture.store.snapshot()) {
      assertThat(now.scan(CONFIG, ScanOptions.first(9)).entries())
          .map(Entry::value)
          .containsOnly(Value.of("then").expiringAt(later))
          .hasSize(2);
    }
    var guarded =
        new RevertRequest.ToState(
            KeyRange.single(Key.of("config/renewed")),
            at(good),
            seen,
            new RevertRequest.Options(true, false, false, null));
    assertThat(
            fixture
                .manager
                .execute(TransactionOptions.DEFAULTS, view -> view.revert(guarded, _ -> {}))
                .result()
                .keys())
        .isZero();
  }

  @Test
  void prunedTime_isRefused_althoughAnEarlierRevisionIsHeld() {
    ManualClock clock = (ManualClock) fixture.store.clock();
    List<Instant> times = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      fixture.put("config/a", "v" + i);
      times.add(clock.instant());
      clock.advance(Duration.ofSeconds(2));
    }
    ReadPoint pruned = new ReadPoint.AtTime(times.get(3));
    RevertRequest request =
        new RevertRequest.ToState(CONFIG, pruned, null, RevertRequest.Options.STRICT);

    try (Snapshot _ = fixture.store.snapshotEvenIfPruned(times.get(1)).requireAnyExact()) {
      var _ = fixture.store.flush();
      var _ =
          fixture.store.prune(
              new PruneRequest(new Retention(1, Duration.ZERO), false, Duration.ofMinutes(1)));

      assertThatThrownBy(
              () ->
                  fixture.manager.diff(pruned, ReadPoint.STORED, diff -> diff.page(CONFIG, 9, 99)))
          .hasMessageContainingAll(times.get(3) + " is pruned", "can be read is " + times.get(7));
      assertThatThrownBy(
              () ->
                  fixture.manager.execute(
                      TransactionOptions.DEFAULTS, view -> view.revert(request, _ -> {})))
          .hasMessageContaining("Nothing was reverted");
    }
  }

  @ParameterizedTest(name = "flushed={0}")
  @ValueSource(booleans = {false, true})
  void timeBeforeTheFirstCommit_isRefused_withTheTimeOfThatCommit(boolean isFlushed) {
    ManualClock clock = (ManualClock) fixture.store.clock();
    Instant first = clock.instant();
    assertThatThrownBy(() -> revertTo(first)).hasMessageContaining("no commit yet");
    fixture.put("other", "v");
    clock.advance(Duration.ofSeconds(2));
    fixture.put("config/a", "v");
    if (isFlushed) {
      var _ = fixture.store.flush();
    }

    assertThatThrownBy(() -> revertTo(first.minusMillis(1)))
        .hasMessageContaining("began at " + first);
    assertThat(revertTo(first).counts().removed()).isOne();
  }

  private RevertSummary revertTo(Instant time) {
    try (Transaction transaction = fixture.begin()) {
      return transaction.revert(
          new RevertRequest.ToState(
              CONFIG, new ReadPoint.AtTime(time), null, RevertRequest.Options.STRICT),
          _ -> {});
    }
  }

  @Test
  void rangeThatOverlapsAMirror_isRefused_evenIfNothingDiffersThere() {
    Key mirrored = Key.of("config/mirrored/");
    fixture.manager.mirrors().attach(new MirroredRange("m", mirrored, mirrored), false);
    fixture.put("config/a", "v");
    RevertRequest request =
        new RevertRequest.ToState(CONFIG, at(0), null, RevertRequest.Options.STRICT);

    StoreFailure.expect(
        ErrorCode.RANGE_IS_MIRRORED,
        () ->
            fixture.manager.execute(
                TransactionOptions.DEFAULTS, view -> view.revert(request, _ -> {})));
    assertThat(fixture.get("config/a")).isEqualTo("v");
  }

  @Test
  void diff_ofALargeRange_comesFromTheIndexBesideManyOtherFlushes() {
    long from = fill(KEYS);
    writeBetweenOtherWrites(120, "config9/", "config/10007", "config/39000");

    assertThat(diff(from, "config5")).containsExactly("config/10007", "config/39000");
    assertThat(storage.moves).isBetween(1_000L, KEYS / 3L);
  }

  @Test
  void diff_besideFewOtherFlushes_needsNoScan() {
    long from = fill(KEYS);
    writeBetweenOtherWrites(1, "sessions/", "config/10007", "config/39000");

    assertThat(diff(from, "config0")).containsExactly("config/10007", "config/39000");
    assertThat(storage.moves).isLessThan(20);
  }

  @Test
  void diff_ofASmallRange_comesFromAScanBesideManyOtherFlushes() {
    long from = fill(1_500);
    writeBetweenOtherWrites(120, "config/2", "config/10007", "config/11400");

    assertThat(diff(from, "config/2")).containsExactly("config/10007", "config/11400");
    assertThat(storage.moves).isGreaterThan(1_500);
  }

  @Test
  void timeline_spansSeveralSteps_andSeeksPastVersionsOutsideItsInterval() {
    var _ = fill(2 * KEYS);
    long[] revisions = new long[3_000];
    Arrays.setAll(revisions, i -> fixture.put("config/hot", "v" + i));
    var _ = fixture.store.flush();

    assertThat(commits(CONFIG, 0, revisions[2_999])).isEqualTo(2 * KEYS / 10_000 + 3_000);
    storage.moves = 0;
    KeyRange hot = KeyRange.single(Key.of("config/hot"));
    assertThat(commits(hot, revisions[1_000], revisions[1_020])).isEqualTo(20);
    assertThat(storage.moves).isLessThan(100);
  }

  @Test
  void timeline_ofALargeRange_readsTheChangeIndexInsteadOfAllVersions() {
    int keys = 5 * KEYS;
    long filled = fill(keys);
    var _ = fixture.put("other/key", "v");
    long last = fixture.put("config/hot", "v");
    var _ = fixture.store.flush();
    storage.moves = 0;

    assertThat(commits(CONFIG, 0, last)).isEqualTo(keys / 10_000 + 1);
    assertThat(storage.moves).isLessThan(keys / 2);
    assertThat(commits(CONFIG, filled - 3, last - 1)).isEqualTo(3);
  }

  @Test
  void timeline_thatReachesItsBound_stopsAndIsPartial() {
    Revision last = new Revision(fill(2 * KEYS));

    try (Snapshot snapshot = fixture.store.snapshot()) {
      Timeline timeline = snapshot.timeline(KeyRanges.of(CONFIG), 1);
      assertThat(timeline.begin(Revision.ZERO, last)).isTrue();

      assertThat(timeline.step()).isFalse();
      assertThat(timeline.isPartial()).isTrue();
      assertThat(timeline.buckets(null, Instant.EPOCH, 1).getFirst().commits()).isEqualTo(5);
    }
  }

  /** Writes and flushes keys from {@code config/10000} on, and returns the last revision. */
  private long fill(int keys) {
    for (int start = 0; start < keys; start += 10_000) {
      IntStream part = IntStream.range(start, Math.min(keys, start + 10_000));
      write(part.mapToObj(i -> "config/" + (10_000 + i)).toList(), Value.of("v"));
    }
    var _ = fixture.store.flush();
    return fixture.store.visible().value();
  }

  private void write(List<String> keys, Value value) {
    var _ =
        fixture.manager.execute(
            TransactionOptions.DEFAULTS,
            view -> {
              keys.forEach(key -> view.put(Key.of(key), value));
              return "";
            });
  }

  private void writeBetweenOtherWrites(int flushes, String others, String first, String last) {
    fixture.put(first, "changed");
    var _ = fixture.store.flush();
    for (int i = 0; i < flushes; i++) {
      fixture.put(others + i, "other");
      var _ = fixture.store.flush();
    }
    fixture.put(last, "changed");
    storage.moves = 0;
  }

  private List<String> diff(long from, String end) {
    KeyRange range = new KeyRange(CONFIG.start(), Key.of(end));
    DiffPage page =
        fixture.manager.diff(at(from), ReadPoint.STORED, diff -> diff.page(range, 2, 1 << 20));
    assertThat(page.rest()).isNull();
    return page.differences().stream().map(Difference::key).map(Key::toString).toList();
  }

  private int commits(KeyRange range, long from, long to) {
    try (Snapshot snapshot = fixture.store.snapshot()) {
      Timeline timeline = snapshot.timeline(KeyRanges.of(range), Long.MAX_VALUE);
      boolean hasMore = timeline.begin(new Revision(from), new Revision(to));
      while (hasMore) {
        hasMore = timeline.step();
      }
      assertThat(timeline.isPartial()).isFalse();
      return timeline.buckets(Instant.EPOCH, Instant.EPOCH, 1).getFirst().commits();
    }
  }
}
