package io.varve.mvcc;

import static io.varve.log.codec.TestCommits.delete;
import static io.varve.log.codec.TestCommits.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.commit.CommitTicket;
import io.varve.log.LogRetention;
import io.varve.log.Write;
import io.varve.log.file.LogDirectory;
import io.varve.log.file.MemoryLogs;
import io.varve.log.segment.ControlledLogs;
import io.varve.memtable.MemTableLimits;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.StoreFailure;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.CommitRecord;
import io.varve.model.history.CommitRecord.KeyWrite;
import io.varve.model.history.HistoryEntry;
import io.varve.model.history.Hold;
import io.varve.model.history.Retention;
import io.varve.model.history.RetentionPolicy;
import io.varve.model.history.SafePoints;
import io.varve.model.status.LostRevisions;
import io.varve.model.status.StoreState;
import io.varve.model.status.StoreStatus;
import io.varve.mvcc.flush.FlushResult;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.prune.PruneResult;
import io.varve.mvcc.read.LogPins;
import io.varve.mvcc.read.Snapshot;
import io.varve.mvcc.recovery.CommitLogOptions;
import io.varve.mvcc.recovery.SyncedRevisionFile;
import io.varve.mvcc.schema.SafePointTable;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Specifies the behavior of {@link MvccStore} on every {@link StorageService}. */
@NullMarked
@Timeout(120)
abstract class MvccStoreContract extends CrashFixture {
  private static final StoreId ID = StoreId.of(0xAB);
  private static final Duration BUDGET = Duration.ofMinutes(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final int BLOCK = 16;
  private static final long SEGMENT_BYTES = 16 << 10;

  /** Nearly all that a file of the log takes. */
  private static final int FILLING_BYTES = 12_000;

  private static final Retention KEEP_ALL = new Retention(1_000, Duration.ofDays(1));
  private static final Retention KEEP_ONE = new Retention(1, Duration.ZERO);

  private final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private StoreModel model = new StoreModel();

  private MemoryLogs disks = new MemoryLogs(1);
  private ControlledLogs logs = new ControlledLogs(disks);

  // Recovery.

  @ParameterizedTest
  @EnumSource
  void open_afterACleanClose(Durability durability) {
    MvccStore first = open(settings(durability));
    commit(put("a", "1"), put("b", "1"));
    commit(put("a", "2"), delete("b"));
    reopen(settings(durability));

    model.checkNewest(store());
    model.checkFrom(store(), 0);
    assertThat(store().storeId()).isEqualTo(first.storeId());
    assertThat(store().status().revisions().lost()).isEmpty();
    assertThat(commit(put("c", "3"))).as("revisions go on densely").isEqualTo(3);
  }

  @ParameterizedTest
  @EnumSource(names = {"SYNC_ON_COMMIT", "SYNC_ON_INTERVAL"})
  void open_replaysTheLog(Durability durability) {
    open(settings(durability));
    commit(put("a", "1"));
    store().flush();
    commit(put("a", "2"), put("b", "2"));
    commit(delete("b"));
    reopenAfterCrash(settings(durability));

    model.checkNewest(store());
    model.checkFrom(store(), 0);
    StoreStatus status = store().status();
    assertThat(status.revisions().flushed()).isEqualTo(new Revision(1));
    assertThat(status.unflushed().versions()).isEqualTo(3);
    assertThat(status.revisions().durable()).isEqualTo(new Revision(3));
    assertThat(status.state()).isEqualTo(StoreState.OPEN);
  }

  @Test
  void open_replayIsFlushedWhenItIsLarge() {
    open(settings(Durability.SYNC_ON_COMMIT));
    for (int i = 0; i < 20; i++) {
      commit(put("k" + i % 5, "v" + i));
    }
    MvccSettings small =
        settings(Durability.SYNC_ON_COMMIT).with(new MemTableLimits(1_000, 1_000_000, 1_300));
    reopenAfterCrash(small);

    model.checkNewest(store());
    model.checkFrom(store(), 0);
    assertThat(store().status().revisions().flushed().value()).isPositive();
    assertThat(store().memTableBytes()).isLessThan(1_000);
  }

  @Test
  void open_walOff_losesExactlyTheUnflushedCommits() {
    open(settings(Durability.FLUSH_ONLY));
    commit(put("a", "1"));
    commit(put("a", "2"), put("b", "2"));
    assertThat(store().durable()).isEqualTo(Revision.ZERO);
    store().flush();
    assertThat(store().durable()).isEqualTo(new Revision(2));
    commit(put("a", "3"));
    commit(delete("b"));
    reopenAfterCrash(settings(Durability.FLUSH_ONLY));
    model.loseAbove(2);

    model.checkNewest(store());
    model.checkFrom(store(), 0);
    assertThat(store().status().state()).isEqualTo(StoreState.OPEN);
    assertThat(store().status().revisions().lost())
        .containsExactly(new LostRevisions(new Revision(2), new Revision(BLOCK)));
    StoreException failure =
        StoreFailure.expect(ErrorCode.REVISION_LOST, () -> store().snapshotAt(new Revision(3)));
    assertThat(failure.context()).containsEntry("requested", 3L);
    StoreFailure.expect(ErrorCode.REVISION_LOST, () -> store().snapshotAt(new Revision(BLOCK)));
    assertThat(commit(put("c", "5"))).isEqualTo(BLOCK + 1);
    model.checkNewest(store());
    StoreFailure.expect(ErrorCode.REVISION_LOST, () -> store().snapshotAt(new Revision(3)));
    reopen(settings(Durability.FLUSH_ONLY));
    model.checkNewest(store());
    assertThat(store().status().revisions().lost()).hasSize(1);
  }

  @Test
  void open_walOffAndNothingWasFlushed() {
    open(settings(Durability.FLUSH_ONLY));
    commit(put("a", "1"));
    reopenAfterCrash(settings(Durability.FLUSH_ONLY));
    model.loseAbove(0);
    reopenAfterCrash(settings(Durability.FLUSH_ONLY));

    model.checkNewest(store());
    assertThat(store().status().revisions().lost())
        .containsExactly(new LostRevisions(Revision.ZERO, new Revision(BLOCK)));
  }

  @Test
  void open_syncOnInterval_losesOnlyUnsyncedCommits() {
    open(settings(Durability.SYNC_ON_INTERVAL));
    commit(put("a", "1"));
    store().syncLog();
    store().recordSyncedRevision();
    assertThat(store().durable()).isEqualTo(new Revision(1));
    commit(put("a", "2"));
    assertThat(store().durable()).isEqualTo(new Revision(1));
    reopenAfterPowerFailure(settings(Durability.SYNC_ON_INTERVAL));
    long recovered = store().visible().value();
    assertThat(recovered).as("the second may be lost").isIn(1L, 2L);
    model.loseAbove(recovered);

    model.checkNewest(store());
    assertThat(store().status().state()).isEqualTo(StoreState.OPEN);
    assertThat(store().status().revisions().lost())
        .containsExactly(new LostRevisions(new Revision(recovered), new Revision(BLOCK)));
  }

  @Test
  void open_syncOnCommitLosesNothing() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    store().flush();
    commit(put("a", "2"));
    reopenAfterPowerFailure(settings(Durability.SYNC_ON_COMMIT));

    model.checkNewest(store());
    assertThat(store().status().revisions().lost()).as("nobody saw the others").isEmpty();
  }

  /** With the log on, SST files must not outrun it. */
  @Test
  void open_powerFailureAfterAFlush() {
    open(settings(Durability.SYNC_ON_INTERVAL));
    commit(put("a", "1"));
    commit(put("a", "2"));
    store().flush();
    assertThat(store().durable()).isEqualTo(new Revision(2));
    reopenAfterPowerFailure(settings(Durability.SYNC_ON_INTERVAL));

    model.checkNewest(store());
    assertThat(store().status().state()).isEqualTo(StoreState.OPEN);
  }

  @ParameterizedTest
  @EnumSource
  void order_neverTheSameRevisionTwice(Durability durability) {
    open(settings(durability));
    long highest = 0;
    for (int round = 0; round < 5; round++) {
      for (int i = 0; i < 10; i++) {
        long revision = commit(put("k", "round " + round));
        assertThat(revision).isGreaterThan(highest);
        highest = revision;
      }
      if (round == 3) {
        store().flush();
      }
      reopenAfterPowerFailure(settings(durability));
      model.loseAbove(store().visible().value());
      model.checkNewest(store());
    }
  }

  @Test
  void open_otherDurabilityThanBefore() {
    Durability[] forms = Durability.values();
    open(settings(forms[0]));
    for (int i = 0; i < 12; i++) {
      commit(put("k" + i % 3, "v" + i));
      if (i % 2 == 0) {
        store().flush();
        commit(delete("k" + i % 3));
      }
      reopen(settings(forms[(i + i / 3) % 3]));
      model.checkNewest(store());
      model.checkFrom(store(), 0);
    }
  }

  @Test
  void open_syncedRevisionAboveTheRecoveredRevision_isReadOnlyUntilTheLossIsAccepted() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    crash();
    new SyncedRevisionFile(directory, ID).raiseTo(9);
    MvccStore lost = open(settings(Durability.SYNC_ON_COMMIT));

    assertThat(lost.status().state()).isEqualTo(StoreState.READ_ONLY);
    assertThat(lost.status().stateReason()).contains("9").contains("accept-data-loss");
    model.checkNewest(lost);
    StoreFailure.expect(ErrorCode.STORE_UNAVAILABLE, lost.commits()::requireWritable);
    StoreFailure.expect(ErrorCode.STORE_UNAVAILABLE, lost::flush);
    StoreFailure.expect(
        ErrorCode.STORE_UNAVAILABLE, () -> lost.prune(PruneRequest.scheduled(BUDGET)));
    assertThat(new SyncedRevisionFile(directory, ID).read(_ -> {}))
        .as("it is still known")
        .isEqualTo(9);
    reopen(settings(Durability.SYNC_ON_COMMIT));
    assertThat(store().status().state()).isEqualTo(StoreState.READ_ONLY);

    reopen(settings(Durability.SYNC_ON_COMMIT).withAcceptDataLoss(true));
    assertThat(store().status().state()).isEqualTo(StoreState.OPEN);
    assertThat(store().status().revisions().lost())
        .containsExactly(new LostRevisions(new Revision(1), new Revision(BLOCK)));
    model.checkNewest(store());
    assertThat(commit(put("a", "2"))).isEqualTo(BLOCK + 1);
    reopen(settings(Durability.SYNC_ON_COMMIT));
    assertThat(store().status().state()).isEqualTo(StoreState.OPEN);
    model.checkNewest(store());
  }

  @Test
  void open_acceptedLossOfAllCommits_isRemembered() {
    open(settings(Durability.SYNC_ON_COMMIT));
    crash();
    new SyncedRevisionFile(directory, ID).raiseTo(9);
    open(settings(Durability.SYNC_ON_COMMIT).withAcceptDataLoss(true));
    reopenAfterCrash(settings(Durability.SYNC_ON_COMMIT));

    assertThat(store().status().state()).as("accepted once is enough").isEqualTo(StoreState.OPEN);
    assertThat(commit(put("a", "1"))).isGreaterThan(9);
    model.checkNewest(store());
  }

  @Test
  void open_flushedRevisionAboveTheLog() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    MemoryLogs before = disks.copy();
    commit(put("a", "2"));
    store().flush();
    crash();
    useLogs(before);
    open(settings(Durability.SYNC_ON_COMMIT));

    assertThat(store().status().state()).isEqualTo(StoreState.READ_ONLY);
    model.checkNewest(store());
    reopen(settings(Durability.SYNC_ON_COMMIT).withAcceptDataLoss(true));
    commit(put("a", "3"));
    reopenAfterCrash(settings(Durability.SYNC_ON_COMMIT));
    assertThat(store().status().state()).isEqualTo(StoreState.OPEN);
    model.checkNewest(store());
  }

  /**
   * The safe point of a flush is on disk before its versions are; the commits themselves may be
   * lost.
   */
  @Test
  void open_safePointAboveTheRecoveredRevision_staysReadable() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    MemoryLogs before = disks.copy();
    commit(put("a", "2"));
    new SafePointTable(storage()).write(SafePoints.NONE.raise(KeyRange.ALL, 2));
    crash();
    useLogs(before);
    open(settings(Durability.SYNC_ON_COMMIT).withAcceptDataLoss(true));
    model.loseAbove(1);

    model.checkNewest(store());
    try (Snapshot newest = store().snapshot()) {
      model.check(newest);
    }
  }

  /** What was on stable storage and is damaged is never passed over. */
  @Test
  void open_recordIsDamaged() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    commit(put("a", "damaged"));
    commit(put("a", "3"));
    crash();
    assertThat(disks.damage("damaged")).isPositive();
    open(settings(Durability.SYNC_ON_COMMIT));

    assertThat(store().status().state()).isEqualTo(StoreState.READ_ONLY);
    assertThat(store().status().stateReason()).contains("damaged").contains("accept-data-loss");
    assertThat(store().needsReopening()).as("that would not help").isFalse();
    model.loseAbove(1);
    model.checkNewest(store());
    reopen(settings(Durability.SYNC_ON_COMMIT));
    assertThat(store().status().state()).as("still").isEqualTo(StoreState.READ_ONLY);

    reopen(settings(Durability.SYNC_ON_COMMIT).withAcceptDataLoss(true));
    assertThat(store().status().state()).isEqualTo(StoreState.OPEN);
    assertThat(store().status().revisions().lost())
        .containsExactly(new LostRevisions(new Revision(1), new Revision(BLOCK)));
    assertThat(commit(put("a", "4"))).isEqualTo(BLOCK + 1);
    reopenAfterCrash(settings(Durability.SYNC_ON_COMMIT));
    assertThat(store().status().state()).isEqualTo(StoreState.OPEN);
    model.checkNewest(store());
  }

  @Test
  void open_unreadableFormat_isRefused_andClosesTheStorage() {
    open(settings(Durability.SYNC_ON_COMMIT));
    storage()
        .write(
            new StorageBatch()
                .put(
                    ColumnFamily.META,
                    "format".getBytes(StandardCharsets.US_ASCII),
                    new byte[] {0, 0, 12}));
    crash();

    StoreFailure.expect(
        ErrorCode.STORAGE_CORRUPTED, () -> open(settings(Durability.SYNC_ON_COMMIT)));
    StoreFailure.expect(ErrorCode.STORE_UNAVAILABLE, storage()::stats);
  }

  @Test
  void close_twice() {
    MvccStore closed = open(settings(Durability.SYNC_ON_COMMIT));
    closed.close();
    closed.close();

    StoreFailure.expect(ErrorCode.SHUTTING_DOWN, closed::snapshot);
    StoreFailure.expect(ErrorCode.SHUTTING_DOWN, closed.commits()::requireWritable);
  }

  // Reading.

  @Test
  void snapshotAt_revisionInFuture() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));

    StoreException failure =
        StoreFailure.expect(
            ErrorCode.REVISION_IN_FUTURE, () -> store().snapshotAt(new Revision(2)));
    assertThat(failure.context()).containsEntry("requested", 2L).containsEntry("current", 1L);
  }

  @Test
  void snapshotAt_pendingRevision_isRefused() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    ControlledLogs.Hold write = logs.holdNextWrite();
    CommitTicket ordered = order(put("a", "2"));

    StoreFailure.expect(ErrorCode.REVISION_IN_FUTURE, () -> store().snapshotAt(new Revision(2)));
    model.checkNewest(store());
    assertThat(store().commits().memTables().newestAbove(Key.of("a"), 1)).isEqualTo(2);
    try (Snapshot speculative = store().snapshotOfOrdered()) {
      assertThat(text(speculative.get(Key.of("a")))).isEqualTo("2");
    }
    write.release();
    assertThat(ordered.await()).isTrue();
    model.committed(2, put("a", "2"));
    model.checkNewest(store());
  }

  @Test
  void snapshotOfOrdered_inAReadOnlyStore_excludesPendingCommits() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    ControlledLogs.Hold write = logs.holdNextWrite();
    logs.failWrites();
    CommitTicket ordered = order(put("a", "2"));
    store().commits().becomeReadOnly("the test says so", new IllegalStateException());

    try (Snapshot snapshot = store().snapshotOfOrdered()) {
      assertThat(snapshot.revision()).as("revision 2 never becomes visible").isEqualTo(rev(1));
    }
    write.release();
    assertThat(ordered.await()).isFalse();
  }

  /** Times are exact wherever the commits are. */
  @ParameterizedTest
  @ValueSource(strings = {"unflushed", "flushed", "reopened", "trimmed"})
  void snapshotAt_time(String where) {
    MvccSettings settings = settings(Durability.SYNC_ON_COMMIT);
    if (where.equals("trimmed")) {
      settings = settings.with(new LogRetention(Duration.ZERO, 0)).with(new Retention(99, MINUTE));
    }
    open(settings);
    commitAt(1_700_000_010_000L, put("a", "1"));
    commitAt(1_700_000_010_400L, put("a", "2"));
    commitAt(1_700_000_010_400L, put("a", "3"));
    flushUnless(where);
    commitAt(1_700_000_010_900L, put("a", "4"));
    commitAt(1_700_000_012_000L, put("a", "5"));
    flushUnless(where);
    clock.set(1_700_009_000_000L);
    if (where.equals("reopened")) {
      reopen(settings);
    } else if (where.equals("trimmed")) {
      commit(put("b", filling("6"))); // in a file of its own
      store().flush();
      clock.set(1_700_019_000_000L);
      PruneResult result = store().prune(PruneRequest.scheduled(BUDGET));
      assertThat(result.progress().logRecordsUpTo()).isEqualTo(rev(6));
    }

    assertThat(revisionAt(1_700_000_009_999L)).as("before the first commit").isZero();
    assertThat(revisionAt(1_700_000_010_000L)).isEqualTo(1);
    assertThat(revisionAt(1_700_000_010_399L)).isEqualTo(1);
    assertThat(revisionAt(1_700_000_010_400L)).isEqualTo(3);
    assertThat(revisionAt(1_700_000_010_899L)).isEqualTo(3);
    assertThat(revisionAt(1_700_000_010_900L)).isEqualTo(4);
    assertThat(revisionAt(1_700_000_011_000L)).isEqualTo(4);
    assertThat(revisionAt(1_700_000_011_999L)).isEqualTo(4);
    assertThat(revisionAt(1_700_000_012_000L)).isEqualTo(5);
    assertThat(revisionAt(1_700_000_013_000L)).isEqualTo(5);
    assertThat(revisionAt(-1)).as("before 1970").isZero();
    assertThat(revisionAt(Long.MIN_VALUE / 2)).isZero();
    try (Snapshot snapshot = store().snapshot()) {
      List<HistoryEntry> history = snapshot.history(Key.of("a"), 9);
      assertThat(history).hasSize(5);
      assertThat(history.getFirst().time()).isEqualTo(Instant.ofEpochMilli(1_700_000_012_000L));
      assertThat(history.get(1).time()).isEqualTo(Instant.ofEpochMilli(1_700_000_010_900L));
    }
  }

  private void flushUnless(String where) {
    if (!where.equals("unflushed")) {
      store().flush();
    }
  }

  @Test
  void snapshotAt_timeInTheFuture() {
    open(settings(Durability.SYNC_ON_COMMIT));
    long nowMs = clock.millis();
    assertThat(revisionAt(nowMs + 1_000)).as("an empty store, and a clock ahead").isZero();
    StoreFailure.expect(ErrorCode.REVISION_IN_FUTURE, () -> revisionAt(nowMs + 1_001));

    commitAt(nowMs + 60_000, put("a", "1"));
    clock.set(nowMs);
    assertThat(revisionAt(nowMs + 60_000)).as("a commit ahead of the clock").isEqualTo(1);
    StoreFailure.expect(ErrorCode.REVISION_IN_FUTURE, () -> revisionAt(nowMs + 61_001));

    clock.set(nowMs + 3_600_000);
    assertThat(revisionAt(clock.millis())).as("a quiet store").isEqualTo(1);
  }

  private long revisionAt(long timeMs) {
    try (Snapshot snapshot =
        store().snapshotEvenIfPruned(Instant.ofEpochMilli(timeMs)).requireAnyExact()) {
      model.check(snapshot);
      return snapshot.revision().value();
    }
  }

  @Test
  void snapshotAt_timeBeforeTheFirstCommit() {
    open(settings(Durability.SYNC_ON_COMMIT));

    assertThat(revisionAt(clock.millis())).isZero();
  }

  @Test
  void history_mergesMemTablesAndSstFiles() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    commit(delete("a"));
    store().flush();
    commit(put("a", "3"));
    ControlledLogs.Hold write = logs.holdNextWrite();
    CommitTicket invisible = order(put("a", "4"));

    assertThat(history("a", 9)).containsExactly("3=3", "2=-", "1=1");
    assertThat(history("a", 2)).containsExactly("3=3", "2=-");
    assertThat(history("b", 9)).isEmpty();
    try (Snapshot snapshot = store().snapshotAt(rev(1))) {
      assertThat(snapshot.history(Key.of("a"), 9)).hasSize(1);
    }
    write.release();
    assertThat(invisible.await()).isTrue();
    store().flush();
    assertThat(history("a", 9)).containsExactly("4=4", "3=3", "2=-", "1=1");
  }

  // Flush.

  @Test
  void flush_nothingToDo() {
    open(settings(Durability.SYNC_ON_COMMIT));

    FlushResult result = store().flush();

    assertThat(result.commits()).isZero();
    assertThat(result.flushed()).isEqualTo(Revision.ZERO);
  }

  @ParameterizedTest
  @EnumSource
  void flush_readsStayTheSame(Durability durability) {
    open(settings(durability));
    commit(put("a", "1"), put("b", "1"));
    commit(put("a", "2"), delete("b"));
    commit(new Write(Key.wrap(new byte[] {0, 0, (byte) 0xFF}), null), put("c", ""));
    List<String> before = history("a", 9);
    try (Snapshot old = store().snapshotAt(rev(1))) {
      FlushResult result = store().flush();

      assertThat(result.flushed()).isEqualTo(rev(3));
      assertThat(result.commits()).isEqualTo(3);
      assertThat(result.keys()).isEqualTo(4);
      assertThat(result.versions()).isEqualTo(6);
      assertThat(result.collapsed()).isZero();
      model.check(old);
    }
    model.checkFrom(store(), 0);
    assertThat(history("a", 9)).isEqualTo(before);
    assertThat(store().memTableBytes()).isZero();
  }

  @Test
  void flush_collapsesUnneededVersions() {
    open(settings(Durability.SYNC_ON_COMMIT).with(KEEP_ONE));
    for (int i = 1; i <= 10; i++) {
      commit(put("hot", "v" + i), put("k" + i, "v"));
    }
    try (Snapshot held = store().snapshotAt(rev(4))) {
      FlushResult result = store().flush();

      assertThat(result.collapsed()).isEqualTo(8);
      assertThat(result.versions()).isEqualTo(12);
      assertThat(store().status().revisions().prunedTo()).isEqualTo(rev(10));
      model.check(held);
      model.checkAt(store(), 4);
      StoreException failure =
          StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> store().digest(rev(5), () -> {}));
      assertThat(failure.context()).containsEntry("oldestRevision", 10L);
    }
    StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> store().digest(rev(4), () -> {}));
    model.checkNewest(store());
    reopenAfterCrash(settings(Durability.SYNC_ON_COMMIT).with(KEEP_ONE));
    StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> store().digest(rev(5), () -> {}));
    model.checkNewest(store());
    model.checkAt(store(), 0);
  }

  @Test
  void flush_keepsVersionsWithinTheRetention() {
    open(settings(Durability.SYNC_ON_COMMIT).with(new Retention(2, MINUTE)));
    commit(put("a", "1"));
    commit(put("a", "2"));
    commit(put("a", "3"));
    clock.advance(Duration.ofMinutes(5));
    commit(put("a", "4"));
    commit(put("a", "5"));

    FlushResult result = store().flush();

    assertThat(result.collapsed()).as("3 was superseded just now").isEqualTo(2);
    assertThat(history("a", 9)).containsExactly("5=5", "4=4", "3=3");
    assertThat(store().status().revisions().prunedTo()).isEqualTo(rev(3));
    model.checkFrom(store(), 3);
  }

  @Test
  void flush_tombstonesSurviveACollapse() {
    open(settings(Durability.SYNC_ON_COMMIT).with(KEEP_ONE));
    commit(put("a", "1"));
    store().flush();
    commit(put("a", "2"));
    commit(delete("a"));
    store().flush();

    model.checkNewest(store());
    reopenAfterCrash(settings(Durability.SYNC_ON_COMMIT).with(KEEP_ONE));
    model.checkNewest(store());
  }

  @Test
  void keepAgeReachingBeforeTheEpoch_keepsAllVersions() {
    Duration ages = Duration.ofDays(365_000);
    open(settings(Durability.SYNC_ON_COMMIT).with(new Retention(1, ages)));
    commit(put("a", "1"));
    store().flush();
    commit(put("a", "2"));
    commit(put("a", "3"));
    store().flush();
    store().prune(PruneRequest.scheduled(BUDGET));

    model.checkFrom(store(), 0);
  }

  /**
   * Whatever call of a flush fails, before or after its effect: the running store continues
   * answering right, a second flush makes up for it, and a start afterwards finds what was
   * acknowledged.
   */
  @ParameterizedTest
  @CsvSource({
    "SYNC_ON_COMMIT, false",
    "SYNC_ON_COMMIT, true",
    "SYNC_ON_INTERVAL, false",
    "FLUSH_ONLY, false",
    "FLUSH_ONLY, true"
  })
  void flush_failsAtEveryStep(Durability durability, boolean afterEffect) {
    int calls = 0;
    for (boolean again : new boolean[] {false, true}) {
      boolean failed = true;
      for (int call = 1; failed; call++) {
        failed = flushFailsAt(call, settings(durability).with(KEEP_ONE), afterEffect, again);
        calls += failed ? 1 : 0;
        store().close();
        lives.wipe();
        useLogs(new MemoryLogs(call));
        new SyncedRevisionFile(directory, ID).raiseTo(0);
        model = new StoreModel();
      }
    }
    assertThat(calls).as("metadata twice, versions").isGreaterThanOrEqualTo(6);
  }

  private boolean flushFailsAt(
      int call, MvccSettings settings, boolean afterEffect, boolean again) {
    boolean failed;
    open(settings);
    commit(put("a", "1"), put("b", "1"));
    store().flush();
    commit(put("a", "2"), delete("b"));
    commit(put("a", "3"), put("c", "3"));
    commit(put("a", "4"), delete("c"));
    try (Snapshot held = store().snapshotAt(rev(2))) {
      storage().failAt(call, afterEffect);
      failed = isRefused(store()::flush);
      assertThat(failed).isEqualTo(storage().hasFailed());
      storage().failAt(0, false);
      model.check(held);
      model.checkNewest(store());
      if (again && store().status().state() == StoreState.OPEN) {
        store().flush();
        assertThat(store().status().revisions().flushed()).isEqualTo(rev(4));
        model.check(held);
        model.checkNewest(store());
      }
    }
    reopenAfterCrash(settings);
    assertThat(store().visible()).as("call %d: the log had all before", call).isEqualTo(rev(4));
    model.checkNewest(store());
    assertThat(store().status().state()).isEqualTo(StoreState.OPEN);
    long next = commit(put("a", "5"));
    assertThat(next).isGreaterThan(4);
    store().flush();
    reopenAfterCrash(settings);
    model.checkNewest(store());
    return failed;
  }

  private static boolean isRefused(Runnable work) {
    try {
      work.run();
      return false;
    } catch (StoreException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_IO);
      return true;
    }
  }

  /** With a sync of each commit there is nothing left for a flush to write or sync. */
  @ParameterizedTest
  @CsvSource({"SYNC_ON_INTERVAL, sync", "FLUSH_ONLY, sync", "FLUSH_ONLY, write"})
  void flush_failureOfTheLogIsNotTriedAgain(Durability durability, String what) {
    open(settings(durability));
    commit(put("a", "1"));
    store().flush();
    commit(put("a", "2"));
    failLog(what);

    StoreFailure.expect(ErrorCode.STORAGE_IO, store()::flush);

    logs.heal();
    assertThat(store().status().state()).isEqualTo(StoreState.READ_ONLY);
    assertThat(store().needsReopening()).isTrue();
    StoreFailure.expect(ErrorCode.STORE_UNAVAILABLE, store()::flush);
    StoreFailure.expect(ErrorCode.STORE_UNAVAILABLE, store()::syncLog);
    assertThat(store().status().revisions().flushed())
        .as("files must not outrun the log")
        .isEqualTo(rev(1));
    model.checkNewest(store());
    reopenAfterPowerFailure(settings(durability));
    assertThat(store().status().state()).isEqualTo(StoreState.OPEN);
    model.loseAbove(store().visible().value());
    model.checkNewest(store());
  }

  @ParameterizedTest
  @ValueSource(strings = {"write", "sync"})
  void commit_failureOfTheLogIsNotTriedAgain(String what) {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    failLog(what);

    CommitTicket ordered = order(put("a", "2"));

    assertThat(ordered.await()).isFalse();
    assertThat(ordered.cause()).isNotNull();
    logs.heal();
    assertThat(store().status().state()).isEqualTo(StoreState.READ_ONLY);
    assertThat(store().needsReopening()).isTrue();
    StoreFailure.expect(ErrorCode.STORE_UNAVAILABLE, () -> order(put("a", "3")));
    model.checkNewest(store());
    reopenAfterPowerFailure(settings(Durability.SYNC_ON_COMMIT));
    assertThat(store().visible().value()).as("nobody was told").isIn(1L, 2L);
  }

  private void failLog(String what) {
    if (what.equals("sync")) {
      logs.failSyncs();
    } else {
      logs.failWrites();
    }
  }

  @Test
  void order_failedRevisionReservation_makesTheStoreReadOnly() {
    open(settings(Durability.SYNC_ON_COMMIT));
    storage().failAt(1, false);

    StoreFailure.expect(ErrorCode.STORAGE_IO, () -> order(put("a", "1")));

    assertThat(store().status().state()).isEqualTo(StoreState.READ_ONLY);
    model.checkNewest(store());
  }

  // Prune.

  @Test
  void prune_respectsKeepVersionsAndKeepAge() {
    open(settings(Durability.SYNC_ON_COMMIT).with(new Retention(2, MINUTE)));
    for (int i = 1; i <= 4; i++) {
      commit(put("a", "v" + i));
      store().flush();
    }
    assertThat(prune().versions()).as("superseded just now").isZero();
    clock.advance(Duration.ofMinutes(2));
    commit(put("b", "5"));

    PruneResult result = prune();

    assertThat(result.versions()).isEqualTo(2);
    assertThat(result.progress().prunedTo()).isEqualTo(rev(3));
    assertThat(result.complete()).isTrue();
    assertThat(history("a", 9)).containsExactly("4=v4", "3=v3");
    model.checkFrom(store(), 3);
    StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> store().digest(rev(2), () -> {}));
    model.checkAt(store(), 0);
    reopenAfterCrash(settings(Durability.SYNC_ON_COMMIT).with(new Retention(2, MINUTE)));
    model.checkFrom(store(), 3);
    assertThat(history("a", 9)).containsExactly("4=v4", "3=v3");
  }

  @Test
  void prune_deletedKeysKeepTheirVersions_unlessTheyHadAnExpiry() {
    open(settings(Durability.SYNC_ON_COMMIT).with(new Retention(5, MINUTE)));
    Value expiring = Value.of("1").expiringAt(clock.millis() + Duration.ofDays(1).toMillis());
    commit(new Write(Key.of("a"), expiring), put("b", "1"));
    store().flush();
    commit(delete("a"), delete("b"));
    store().flush();
    clock.advance(Duration.ofMinutes(2));

    assertThat(prune().versions()).isEqualTo(2);

    assertThat(history("a", 9)).isEmpty();
    assertThat(history("b", 9)).containsExactly("2=-", "1=1");
    model.checkFrom(store(), 2);
    model.checkNewest(store());
  }

  @Test
  void prune_tombstoneUnderAnUnflushedVersionStays() {
    open(settings(Durability.SYNC_ON_COMMIT).with(new Retention(5, MINUTE)));
    commit(put("a", "1"));
    commit(delete("a"));
    store().flush();
    commit(put("a", "3"));
    clock.advance(Duration.ofMinutes(2));

    assertThat(prune().versions()).isZero();
    assertThat(history("a", 9)).containsExactly("3=3", "2=-", "1=1");
    model.checkFrom(store(), 0);
  }

  @Test
  void prune_aReaderKeepsItsVersions() {
    open(settings(Durability.SYNC_ON_COMMIT).with(KEEP_ONE));
    commit(put("a", "1"), put("b", "1"));
    store().flush();
    try (Snapshot reader = store().snapshot()) {
      commit(put("a", "2"), delete("b"));
      store().flush();
      commit(put("a", "3"), put("c", "3"));
      store().flush();

      PruneResult result = prune();

      assertThat(result.versions()).as("only a@2 is nobody's").isEqualTo(1);
      assertThat(result.progress().prunedTo()).isEqualTo(rev(3));
      model.check(reader);
      assertThat(prune().versions()).isZero();
      model.check(reader);
    }
    PruneResult result = prune();
    assertThat(result.versions()).as("a@1, and b with its tombstone").isEqualTo(3);
    assertThat(result.progress().position()).isEqualTo(rev(3));
    assertThat(versions()).containsExactly("a@3", "c@3");
    model.checkNewest(store());
  }

  @Test
  void prune_deferredKeysAreFoundAfterARestart() {
    MvccSettings settings =
        settings(Durability.SYNC_ON_COMMIT).with(KEEP_ONE).with(new LogRetention(Duration.ZERO, 0));
    open(settings);
    commit(put("a", filling("1")));
    store().flush();
    Snapshot reader = store().snapshot();
    commit(put("a", filling("2")));
    store().flush();
    commit(put("b", filling("3")));
    store().flush();
    commit(put("b", filling("4")));
    store().flush();
    clock.advance(MINUTE);
    assertThat(prune().versions()).as("b@3").isEqualTo(1);
    assertThat(store().commitReader().base()).as("prune needs no log").isGreaterThan(2);
    reader.close();
    reopenAfterCrash(settings);

    assertThat(prune().versions()).as("a@1").isEqualTo(1);
    assertThat(versions()).containsExactly("a@2", "b@4");
    assertThat(logged()).as("nothing is left to be done with them").isEmpty();
    reopen(settings);
    model.checkNewest(store());
  }

  @Test
  void prune_dryRunChangesNothing() {
    open(settings(Durability.SYNC_ON_COMMIT));
    for (int i = 1; i <= 5; i++) {
      commit(put("a", "v" + i), put("b" + i, "v"));
      store().flush();
    }
    commit(delete("b1"));
    store().flush();
    List<String> before = versions();

    PruneResult dry = store().prune(new PruneRequest(KEEP_ONE, true, BUDGET));

    assertThat(dry.dryRun()).isTrue();
    assertThat(dry.versions()).isEqualTo(6);
    assertThat(dry.complete()).isTrue();
    assertThat(versions()).isEqualTo(before);
    assertThat(store().status().revisions().prunedTo()).isEqualTo(Revision.ZERO);
    model.checkFrom(store(), 0);
    PruneResult real = store().prune(new PruneRequest(KEEP_ONE, false, BUDGET));
    assertThat(real.versions()).isEqualTo(dry.versions());
    assertThat(real.bytes()).isEqualTo(dry.bytes());
    assertThat(real.keys()).isEqualTo(dry.keys());
    model.checkNewest(store());
  }

  @Test
  void prune_stricterRule_rescansAllKeys() {
    open(settings(Durability.SYNC_ON_COMMIT).with(new Retention(4, Duration.ZERO)));
    for (int i = 1; i <= 6; i++) {
      commit(put("a", "v" + i));
      store().flush();
    }
    prune();
    assertThat(history("a", 9)).hasSize(4);
    MvccSettings stricter =
        settings(Durability.SYNC_ON_COMMIT).with(new Retention(2, Duration.ZERO));
    reopen(stricter);

    PruneResult hurried = store().prune(PruneRequest.scheduled(Duration.ZERO));
    assertThat(hurried.complete()).as("no time").isFalse();
    assertThat(history("a", 9)).hasSize(4);
    reopenAfterCrash(stricter);
    assertThat(prune().complete()).isTrue();

    assertThat(history("a", 9)).containsExactly("6=v6", "5=v5");
    model.checkFrom(store(), 5);
  }

  @Test
  void prune_revisitsVersionsThatASnapshotHeld() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    store().flush();
    commit(put("a", "2"));
    store().flush();
    PruneRequest strict = new PruneRequest(KEEP_ONE, false, BUDGET);
    try (Snapshot reader = store().snapshotAt(rev(1))) {
      PruneResult held = store().prune(strict);
      assertThat(held.versions()).isZero();
      assertThat(held.complete()).as("a version that it names is left").isFalse();
      model.check(reader);
    }
    PruneResult result = prune();

    assertThat(result.versions()).isEqualTo(1);
    assertThat(result.complete()).isTrue();
    assertThat(versions()).containsExactly("a@2");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void prune_oneTimeRuleDelayedByAHold_keepsLaterVersions(boolean restarts) {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    Hold hold = store().holds().add("00000000000000aa", null, Duration.ofHours(1), null);
    commit(put("a", "2"));
    store().flush();
    assertThat(store().prune(new PruneRequest(KEEP_ONE, false, BUDGET)).complete()).isFalse();
    assertThat(prune().keys()).as("keys read again while the hold lasts").isZero();
    for (int i = 1; i <= 3; i++) {
      commit(put("audit", "v" + i), put("a", "v" + i));
    }
    store().flush();
    if (restarts) {
      reopen(settings(Durability.SYNC_ON_COMMIT));
    }

    assertThat(prune().complete()).isTrue();
    assertThat(history("audit", 9)).hasSize(3);
    assertThat(history("a", 9)).hasSize(5);
    store().holds().release(hold.id());
    assertThat(prune().versions()).as("what the hold had kept").isEqualTo(1);
    assertThat(history("a", 9)).containsExactly("6=v3", "5=v2", "4=v1", "3=2");
  }

  @Test
  void prune_oneTimeRuleThatRunsOutOfTime_keepsLaterVersions() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    commit(put("a", "2"));
    store().flush();
    assertThat(store().prune(new PruneRequest(KEEP_ONE, false, Duration.ZERO)).complete())
        .isFalse();
    commit(delete("a"));
    store().flush();

    assertThat(prune().complete()).isTrue();
    assertThat(versions()).hasSize(2).contains("a@2");
  }

  /** Version 0.2.0 has kept a one-time rule in the same row. */
  @Test
  void prune_pendingScanOfARemovedRule_usesTheCurrentSettings() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    commit(put("a", "2"));
    store().flush();
    reopen(settings(Durability.SYNC_ON_COMMIT).with(KEEP_ONE));
    reopen(settings(Durability.SYNC_ON_COMMIT));

    assertThat(prune().complete()).isTrue();
    assertThat(history("a", 9)).hasSize(2);
  }

  @Test
  void prune_manyKeysTakeSeveralSteps() {
    open(settings(Durability.SYNC_ON_COMMIT).with(KEEP_ONE));
    int keys = 4_500;
    for (int round = 0; round < 2; round++) {
      Write[] writes = new Write[keys];
      for (int i = 0; i < keys; i++) {
        writes[i] = i % 3 == 0 && round == 1 ? delete("k" + i) : put("k" + i, "v" + round);
      }
      commit(writes);
      store().flush();
    }

    PruneResult result = prune();

    assertThat(result.complete()).isTrue();
    assertThat(result.versions()).isEqualTo(keys + keys / 3);
    model.checkNewest(store());
    assertThat(versions()).hasSize(keys - keys / 3);
  }

  @Test
  void prune_fullScanOfManyKeys() {
    open(settings(Durability.SYNC_ON_COMMIT));
    int keys = 4_500;
    for (int round = 0; round < 2; round++) {
      Write[] writes = new Write[keys];
      for (int i = 0; i < keys; i++) {
        writes[i] = put("k" + i, "v" + round);
      }
      commit(writes);
      store().flush();
    }

    PruneResult result = store().prune(new PruneRequest(KEEP_ONE, false, BUDGET));

    assertThat(result.complete()).isTrue();
    assertThat(result.keys()).isEqualTo(keys);
    assertThat(result.versions()).isEqualTo(keys);
    model.checkNewest(store());
  }

  @Test
  void prune_trimsTheLogAndLeavesTheLastRecord() {
    MvccSettings settings =
        settings(Durability.SYNC_ON_COMMIT).with(KEEP_ONE).with(new LogRetention(MINUTE, 1L << 30));
    open(settings);
    for (int i = 1; i <= 3; i++) {
      commit(put("a", filling("v" + i)));
      store().flush();
    }
    prune();
    assertThat(logged()).as("not old enough").containsExactly(1L, 2L, 3L);
    clock.advance(Duration.ofMinutes(2));

    PruneResult result = prune();

    assertThat(logged()).containsExactly(3L);
    assertThat(result.progress().logRecordsUpTo()).isEqualTo(rev(3));
    reopenAfterCrash(settings);
    assertThat(store().status().state()).isEqualTo(StoreState.OPEN);
    model.checkNewest(store());
    commit(put("a", "v4"));
    reopenAfterCrash(settings);
    model.checkNewest(store());
  }

  /** Whoever copies a range needs what came after it; not for ever, and not against a full disk. */
  @Test
  void prune_keepsPinnedLogRecords_forALimitedTime() {
    MvccSettings settings =
        settings(Durability.SYNC_ON_COMMIT).with(KEEP_ONE).with(new LogRetention(MINUTE, 1L << 30));
    open(settings);
    for (int i = 1; i <= 6; i++) {
      commit(put("a", filling("v" + i)));
      store().flush();
    }
    clock.advance(Duration.ofMinutes(2));
    LogPins.Pin early = store().commitReader().pin(rev(2));
    LogPins.Pin late = store().commitReader().pin(rev(4));
    prune();
    assertThat(logged()).containsExactly(3L, 4L, 5L, 6L);
    early.close();
    early.close();
    prune();
    assertThat(logged()).containsExactly(5L, 6L);
    clock.advance(Duration.ofHours(1));
    prune();
    assertThat(logged()).containsExactly(6L);
    late.close();
  }

  @Test
  void prune_afterTheLogIsTrimmed_findsItsKeys() {
    MvccSettings settings =
        settings(Durability.SYNC_ON_COMMIT)
            .with(new Retention(1, Duration.ofMinutes(10)))
            .with(new LogRetention(Duration.ofHours(1), 0));
    open(settings);
    for (int i = 1; i <= 3; i++) {
      commit(put("a", filling("v" + i)));
      store().flush();
    }

    PruneResult early = store().prune(PruneRequest.scheduled(BUDGET));
    assertThat(early.complete()).isTrue();
    assertThat(logged()).as("the newest file stays").containsExactly(3L);
    assertThat(versionsOf("a")).isEqualTo(3);
    reopen(settings);

    clock.advance(Duration.ofMinutes(11));
    prune();
    prune();
    assertThat(versionsOf("a")).isEqualTo(1);
    model.checkNewest(store());
  }

  private int versionsOf(String key) {
    try (Snapshot newest = store().snapshot()) {
      return newest.history(Key.of(key), 100).size();
    }
  }

  @Test
  void prune_longRetention_doesNotKeepTheLog() {
    MvccSettings settings =
        settings(Durability.SYNC_ON_COMMIT)
            .with(new Retention(1, Duration.ofHours(1)))
            .with(new LogRetention(Duration.ZERO, 1 << 20));
    open(settings);
    for (int i = 1; i <= 3; i++) {
      commit(put("a", filling("v" + i)));
      store().flush();
    }
    clock.advance(MINUTE);

    prune();

    assertThat(logged()).containsExactly(3L);
  }

  @Test
  void manualPrune_keepsRecentLogRecords() {
    openWithYoungVersions();

    PruneResult result = store().prune(new PruneRequest(null, false, BUDGET));

    assertThat(logged()).containsExactly(1L, 2L, 3L, 4L);
    assertThat(result.versions()).isZero();
  }

  @Test
  void manualPrune_withAStricterRule_trimsTheLog() {
    MvccSettings settings = openWithYoungVersions();

    PruneResult result = store().prune(new PruneRequest(KEEP_ONE, false, BUDGET));

    assertThat(result.progress().position()).isEqualTo(rev(4));
    assertThat(result.complete()).isTrue();
    assertThat(logged()).isEmpty();
    assertThat(versions()).containsExactly("a@3", "b@4");
    reopenAfterCrash(settings);
    model.checkNewest(store());
    commit(put("a", "v4"));
    reopenAfterCrash(settings);
    model.checkNewest(store());
  }

  @ParameterizedTest
  @ValueSource(strings = {"running", "pruned", "crashed", "crashed and pruned"})
  void prune_reclaimingSpace_trimsTheLog_andStillPrunesVersionsLater(String how) {
    MvccSettings settings = openWithYoungVersions();

    PruneResult result = store().prune(PruneRequest.reclaimingSpace(BUDGET));

    assertThat(logged()).containsExactly(4L);
    assertThat(result.progress().logRecordsUpTo()).isEqualTo(rev(4));
    assertThat(result.complete()).isTrue();
    assertThat(versions()).containsExactly("a@3", "a@2", "a@1", "b@4");
    model.checkFrom(store(), 0);
    if (how.contains("crashed")) {
      reopenAfterCrash(settings);
    }
    if (how.contains("pruned")) {
      assertThat(prune().versions()).as("they are too young").isZero();
    }
    if (how.equals("crashed and pruned")) {
      reopenAfterCrash(settings);
    }
    clock.advance(Duration.ofHours(2));
    assertThat(prune().versions()).isEqualTo(2);
    assertThat(prune().complete()).isTrue();
    assertThat(versions()).containsExactly("a@3", "b@4");
    model.checkNewest(store());
  }

  /** Three of a, none of which the newest record of the log names. */
  private MvccSettings openWithYoungVersions() {
    MvccSettings settings =
        settings(Durability.SYNC_ON_COMMIT).with(new Retention(1, Duration.ofHours(1)));
    open(settings);
    for (int i = 1; i <= 3; i++) {
      commit(put("a", filling("" + i)));
      store().flush();
    }
    commit(put("b", filling("x")));
    store().flush();
    clock.advance(MINUTE);
    return settings;
  }

  @Test
  void prune_readsAndHistoryAgree() {
    open(settings(Durability.SYNC_ON_COMMIT).with(new Retention(2, Duration.ZERO)));
    for (int i = 1; i <= 30; i++) {
      commit(i % 4 == 0 ? delete("k" + i % 7) : put("k" + i % 7, "v" + i), put("x", "v" + i));
      if (i % 5 == 0) {
        store().flush();
      }
      if (i % 10 == 0) {
        prune();
      }
      model.checkFrom(store(), store().status().revisions().prunedTo().value());
      model.checkNewest(store());
      try (Snapshot snapshot = store().snapshot()) {
        for (int k = 0; k < 7; k++) {
          Entry entry = snapshot.get(Key.of("k" + k));
          List<HistoryEntry> history = snapshot.history(Key.of("k" + k), 1);
          HistoryEntry newest = history.isEmpty() ? null : history.getFirst();
          assertThat(newest == null || newest.value() == null ? null : newest.value())
              .isEqualTo(entry == null ? null : entry.value());
        }
      }
    }
  }

  // What commits did.

  @ParameterizedTest
  @EnumSource
  void commit_isReadFromTheMemTableOrTheLog(Durability durability) {
    open(settings(durability));
    clock.set(1_000);
    long first = commit(put("a", "1"), delete("b"), put("c", "1"));
    CommitRecord expected =
        new CommitRecord(
            rev(first),
            Instant.ofEpochMilli(1_000),
            null,
            null,
            null,
            List.of(),
            List.of(
                new KeyWrite(Key.of("a"), false),
                new KeyWrite(Key.of("b"), true),
                new KeyWrite(Key.of("c"), false)),
            false);
    assertThat(store().commitReader().commit(rev(first), KeyRanges.ALL, 3))
        .as("unflushed")
        .isEqualTo(expected);
    store().flush();
    reopen(settings(durability));
    assertThat(store().commitReader().commit(rev(first), KeyRanges.ALL, 3))
        .as("from the log")
        .isEqualTo(expected);

    CommitRecord cut = store().commitReader().commit(rev(first), KeyRanges.ALL, 2);
    assertThat(cut.writes()).isEqualTo(expected.writes().subList(0, 2));
    assertThat(cut.more()).isTrue();
  }

  @Test
  void commit_hasTransactionIdAndLabel() {
    open(settings(Durability.FLUSH_ONLY));
    StoreCommits.order(store(), "id", "label", List.of(), put("a", "1"));

    CommitRecord record = store().commitReader().commit(rev(1), KeyRanges.ALL, 1);
    assertThat(record.transactionId()).isEqualTo("id");
    assertThat(record.label()).isEqualTo("label");
    assertThat(record.more()).isFalse();
  }

  @Test
  void commit_listsOnlyKeysInTheGivenRanges() {
    open(settings(Durability.FLUSH_ONLY));
    StoreCommits.order(
        store(), "id", "label", List.of(), put("a", "1"), put("b", "1"), put("c", "1"));

    CommitRecord part =
        store()
            .commitReader()
            .commit(
                rev(1),
                KeyRanges.of(List.of(KeyRange.single(Key.of("a")), KeyRange.single(Key.of("c")))),
                2);
    assertThat(part.writes()).extracting(KeyWrite::key).containsExactly(Key.of("a"), Key.of("c"));
    assertThat(part.more()).as("what is hidden does not count").isFalse();
    assertThat(part.label()).isEqualTo("label");
    assertThat(store().commitReader().commit(rev(1), KeyRanges.NONE, 2))
        .isEqualTo(
            new CommitRecord(rev(1), part.time(), null, null, null, List.of(), List.of(), false));
  }

  @Test
  void commit_notVisibleYet() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    ControlledLogs.Hold write = logs.holdNextWrite();
    CommitTicket ordered = order(put("a", "2"));

    StoreFailure.expect(
        ErrorCode.REVISION_IN_FUTURE,
        () -> store().commitReader().commit(rev(2), KeyRanges.ALL, 1));

    write.release();
    assertThat(ordered.await()).isTrue();
    assertThat(store().commitReader().commit(rev(2), KeyRanges.ALL, 1).writes()).hasSize(1);
    StoreFailure.expect(
        ErrorCode.REVISION_IN_FUTURE,
        () -> store().commitReader().commit(rev(3), KeyRanges.ALL, 1));
  }

  @Test
  void commit_revisionZero_isNotFound() {
    open(settings(Durability.SYNC_ON_COMMIT));

    StoreFailure.expect(
        ErrorCode.NOT_FOUND, () -> store().commitReader().commit(rev(0), KeyRanges.ALL, 1));
    commit(put("a", "1"));
    StoreFailure.expect(
        ErrorCode.NOT_FOUND, () -> store().commitReader().commit(rev(0), KeyRanges.ALL, 1));
  }

  @Test
  void commit_trimmed() {
    MvccSettings settings =
        settings(Durability.SYNC_ON_COMMIT).with(KEEP_ONE).with(new LogRetention(MINUTE, 1L << 30));
    open(settings);
    for (int i = 1; i <= 3; i++) {
      commit(put("a", filling("v" + i)));
      store().flush();
    }
    clock.advance(Duration.ofMinutes(2));
    prune();
    reopen(settings);

    StoreException gone =
        StoreFailure.expect(
            ErrorCode.REVISION_PRUNED,
            () -> store().commitReader().commit(rev(2), KeyRanges.ALL, 1));
    assertThat(gone.context()).containsEntry("oldestRevision", 3L).containsEntry("requested", 2L);
    assertThat(store().commitReader().commit(rev(3), KeyRanges.ALL, 1).writes()).hasSize(1);
    StoreFailure.expect(
        ErrorCode.NOT_FOUND, () -> store().commitReader().commit(rev(0), KeyRanges.ALL, 1));
  }

  /** Revisions reserved for commits that never came are left out, and were not lost either. */
  @Test
  void commit_skippedRevision_isNotFound() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    reopenAfterCrash(settings(Durability.SYNC_ON_COMMIT));
    long next = commit(put("a", "2"));
    assertThat(next).isEqualTo(BLOCK + 1);
    assertThat(store().status().revisions().lost()).isEmpty();

    StoreFailure.expect(
        ErrorCode.NOT_FOUND, () -> store().commitReader().commit(rev(2), KeyRanges.ALL, 1));
    StoreFailure.expect(
        ErrorCode.NOT_FOUND, () -> store().commitReader().commit(rev(BLOCK), KeyRanges.ALL, 1));
    assertThat(store().commitReader().commit(rev(next), KeyRanges.ALL, 1).revision())
        .isEqualTo(rev(next));
    assertThat(store().commitReader().commit(rev(1), KeyRanges.ALL, 1).revision())
        .isEqualTo(rev(1));
  }

  /** What is below the oldest record was trimmed only up to the commit before that one. */
  @Test
  void commit_skippedRevisionBelowTheOldestRecord_isNotFound() {
    MvccSettings settings =
        settings(Durability.SYNC_ON_COMMIT).with(KEEP_ONE).with(new LogRetention(MINUTE, 1L << 30));
    open(settings);
    commit(put("a", "1"));
    store().flush();
    reopenAfterCrash(settings);
    long next = commit(put("a", "2"));
    store().flush();
    clock.advance(Duration.ofMinutes(2));
    prune();
    assertThat(logged()).containsExactly(next);

    StoreFailure.expect(
        ErrorCode.REVISION_PRUNED, () -> store().commitReader().commit(rev(1), KeyRanges.ALL, 1));
    StoreFailure.expect(
        ErrorCode.NOT_FOUND, () -> store().commitReader().commit(rev(2), KeyRanges.ALL, 1));
    StoreFailure.expect(
        ErrorCode.NOT_FOUND, () -> store().commitReader().commit(rev(next - 1), KeyRanges.ALL, 1));
  }

  @Test
  void commit_lostInACrash_failsWithRevisionLost() {
    open(settings(Durability.FLUSH_ONLY));
    commit(put("a", "1"));
    commit(put("a", "2"));
    store().flush();
    commit(put("a", "3"));
    reopenAfterCrash(settings(Durability.FLUSH_ONLY));
    model.loseAbove(2);
    commit(put("a", "4"));

    StoreFailure.expect(
        ErrorCode.REVISION_LOST, () -> store().commitReader().commit(rev(3), KeyRanges.ALL, 1));
    assertThat(store().commitReader().commit(rev(2), KeyRanges.ALL, 1).revision())
        .isEqualTo(rev(2));
  }

  @Test
  void compact_afterClose() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    store().compaction().compact();
    store().close();

    StoreFailure.expect(ErrorCode.SHUTTING_DOWN, store().compaction()::compact);
  }

  // What the tests use.

  static MvccSettings settings(Path directory, Durability durability, LogDirectory logs) {
    return MvccSettings.defaults(directory)
        .with(durability)
        .with(new MemTableLimits(16 << 20, 1_000_000, 64 << 20))
        .withCacheMaxBytes(1 << 20)
        .with(RetentionPolicy.of(KEEP_ALL))
        .with(new LogRetention(Duration.ofDays(1), 1L << 30))
        .withRevisionBlock(BLOCK)
        .with(new CommitLogOptions(logs, SEGMENT_BYTES));
  }

  private MvccSettings settings(Durability durability) {
    return settings(directory, durability, logs);
  }

  private void useLogs(MemoryLogs others) {
    disks = others;
    logs = new ControlledLogs(others);
  }

  /** A value after which the next record needs another file of the log. */
  static String filling(String text) {
    return text + "x".repeat(FILLING_BYTES);
  }

  private MvccStore open(MvccSettings settings) {
    return openOver(
        lives.open(),
        opened -> MvccStoreFactory.open(opened, settings, clock, ID, MvccListener.NONE));
  }

  private void reopen(MvccSettings settings) {
    store().close();
    open(settings);
  }

  private void crash() {
    disks.kill();
    endProcess();
  }

  private void reopenAfterCrash(MvccSettings settings) {
    crash();
    open(settings);
  }

  private void reopenAfterPowerFailure(MvccSettings settings) {
    disks.powerFailure();
    endProcess();
    open(settings);
  }

  private long commit(Write... writes) {
    long revision = StoreCommits.commit(store(), writes);
    model.committed(revision, writes);
    return revision;
  }

  private void commitAt(long timeMs, Write... writes) {
    clock.set(timeMs);
    commit(writes);
  }

  private CommitTicket order(Write... writes) {
    return StoreCommits.order(store(), writes);
  }

  private PruneResult prune() {
    return store().prune(PruneRequest.scheduled(BUDGET));
  }

  private static Revision rev(long revision) {
    return new Revision(revision);
  }

  private static @Nullable String text(@Nullable Entry entry) {
    return entry == null ? null : entry.value().utf8();
  }

  private List<String> history(String key, int limit) {
    try (Snapshot snapshot = store().snapshot()) {
      return snapshot.history(Key.of(key), limit).stream()
          .map(e -> e.revision() + "=" + (e.value() == null ? "-" : e.value().utf8()))
          .toList();
    }
  }

  /** The commits that the log still has, of those that are in no memtable. */
  private List<Long> logged() {
    List<Long> found = new ArrayList<>();
    for (long revision = store().commitReader().base() + 1;
        revision <= store().visible().value();
        revision++) {
      try {
        found.add(
            store().commitReader().commit(rev(revision), KeyRanges.ALL, 0).revision().value());
      } catch (StoreException e) {
        assertThat(e.code()).isEqualTo(ErrorCode.NOT_FOUND);
      }
    }
    return found;
  }
}
