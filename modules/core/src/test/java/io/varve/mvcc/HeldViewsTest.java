package io.varve.mvcc;

import static io.varve.log.codec.TestCommits.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.Commit;
import io.varve.log.LogRetention;
import io.varve.log.file.MemoryLogs;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.StoreFailure;
import io.varve.model.StoreId;
import io.varve.model.api.Durability;
import io.varve.model.api.ErrorCode;
import io.varve.model.history.Retention;
import io.varve.mvcc.prune.LogTrimPolicy;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.read.CommitReader;
import io.varve.mvcc.read.Snapshot;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests each kind of historical read at a held revision below the safe point. */
final class HeldViewsTest extends CrashFixture {
  private static final String HOLD = "00000000000000ff";
  private static final Duration BUDGET = Duration.ofMinutes(1);
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final long AMPLE_BYTES = 1L << 30;

  private final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private final MemoryLogs logs = new MemoryLogs(1);
  private Revision held = Revision.ZERO;
  private Instant afterHold = Instant.EPOCH;

  @Override
  RestartableStorage newLives() {
    return new RestartableStorage.InMemory();
  }

  @ParameterizedTest
  @EnumSource(names = {"BY_SETTINGS", "PRUNED"})
  void hold_keepsEveryView_acrossARestart(LogTrimPolicy trim) {
    open(AMPLE_BYTES);
    holdOverwriteAndPrune(trim);
    store().close();
    open(AMPLE_BYTES);
    Revision ofRecord = new Revision(held.value() + 1);

    assertThat(read(store().snapshotAt(ofRecord))).startsWith("held");
    assertThat(read(store().snapshotEvenIfPruned(afterHold).requireAnyExact())).startsWith("held");
    assertThat(store().commitReader().commit(held, KeyRanges.ALL, 1).writes()).hasSize(1);
    try (Snapshot now = store().snapshot();
        CommitReader.Reader watch = store().commitReader().after(held)) {
      assertThat(now.changes(KeyRange.ALL, ofRecord, ScanOptions.first(9)).changes()).hasSize(2);
      assertThat(now.hasChanged(KeyRange.single(Key.of("other")), ofRecord)).isFalse();
      Commit first = watch.next(1).commits().getFirst();
      assertThat(read(store().snapshotAt(new Revision(first.previous())))).startsWith("held");
      expectPruned(new Revision(first.revision()));
    }

    store().holds().release(HOLD);
    prune(trim);
    expectPruned(ofRecord);
    StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> store().commitReader().after(held));
  }

  @ParameterizedTest
  @EnumSource(names = {"BY_SETTINGS", "FLUSHED"})
  void hold_doesNotKeepTheLog_beyondItsSizeOrOnAFullDisk(LogTrimPolicy trim) {
    open(trim == LogTrimPolicy.FLUSHED ? AMPLE_BYTES : 0);

    holdOverwriteAndPrune(trim);

    StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> store().commitReader().after(held));
    assertThat(read(store().snapshotAt(held))).startsWith("held");
  }

  /** A thinned second leads to an earlier revision, here one of the empty store. */
  @Test
  void prunedTime_isNotReadFromAnEarlierStateInUse() {
    open(AMPLE_BYTES);
    store().holds().release(store().holds().add(HOLD, null, SECOND, null).id());
    clock.advance(SECOND);
    StoreCommits.commit(store(), put("k", "pruned"));
    Instant time = clock.instant();
    clock.advance(SECOND);
    StoreCommits.commit(store(), put("k", "newest"));
    prune(LogTrimPolicy.BY_SETTINGS);

    try (Snapshot _ = store().snapshotAt(Revision.ZERO)) {
      StoreFailure.expect(
          ErrorCode.REVISION_PRUNED, () -> store().snapshotEvenIfPruned(time).get(Key.of("k")));
    }
  }

  private void open(long logBytes) {
    MvccSettings settings =
        MvccStoreContract.settings(directory, Durability.SYNC_ON_COMMIT, logs)
            .with(new Retention(1, Duration.ZERO))
            .with(new LogRetention(Duration.ZERO, logBytes));
    var _ =
        openOver(
            lives.open(),
            engine ->
                MvccStoreFactory.open(engine, settings, clock, StoreId.of(1), MvccListener.NONE));
  }

  /** Each commit fills a file of the log. The first after the hold supersedes no version. */
  private void holdOverwriteAndPrune(LogTrimPolicy trim) {
    commit("k", "held");
    held = store().holds().add(HOLD, null, Duration.ofHours(1), null).revision();
    afterHold = clock.instant();
    commit("new", "v");
    commit("k", "pruned");
    commit("k", "newest");
    prune(trim);
  }

  private void commit(String key, String value) {
    clock.advance(SECOND);
    StoreCommits.commit(store(), put(key, MvccStoreContract.filling(value)));
  }

  private void prune(LogTrimPolicy trim) {
    clock.advance(SECOND);
    store().flush();
    store().prune(new PruneRequest(null, KeyRange.ALL, false, BUDGET, trim));
  }

  private static String read(Snapshot snapshot) {
    try (snapshot) {
      Entry entry = snapshot.get(Key.of("k"));
      return entry == null ? "" : String.valueOf(entry.value().utf8());
    }
  }

  private void expectPruned(Revision revision) {
    StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> store().digest(revision, () -> {}));
  }
}
