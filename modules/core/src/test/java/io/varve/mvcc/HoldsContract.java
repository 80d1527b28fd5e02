package io.varve.mvcc;

import static io.varve.log.codec.TestCommits.delete;
import static io.varve.log.codec.TestCommits.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.LogCursor;
import io.varve.log.LogRecord;
import io.varve.log.Write;
import io.varve.log.file.MemoryLogs;
import io.varve.memtable.MemTableLimits;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.StoreFailure;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.Change;
import io.varve.model.history.Hold;
import io.varve.model.history.Retention;
import io.varve.model.status.StoreState;
import io.varve.mvcc.flush.FlushResult;
import io.varve.mvcc.holds.HoldLimits;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.prune.RetentionTable;
import io.varve.mvcc.read.Snapshot;
import io.varve.mvcc.recovery.CommitLogOptions;
import io.varve.mvcc.recovery.ReopenState;
import io.varve.mvcc.recovery.SyncedRevisionFile;
import io.varve.mvcc.schema.SecretTable;
import io.varve.mvcc.table.MetaRow;
import io.varve.storage.ForwardingStorageService;
import io.varve.storage.InMemoryStorageService;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Specifies how a store handles holds and other metadata on every {@link StorageService}. */
@NullMarked
@Timeout(120)
abstract class HoldsContract extends CrashFixture {
  private static final StoreId ID = StoreId.of(0xAB);
  private static final long START = 1_700_000_000_000L;
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Retention KEEP_ONE = new Retention(1, Duration.ZERO);

  private final ManualClock clock = new ManualClock(START);
  private final StoreModel model = new StoreModel();
  private final MemoryLogs logs = new MemoryLogs(1);
  private long ids;

  /** Runs once, after the next batch of the engine. */
  private Runnable afterNextWrite = () -> {};

  // What is kept.

  @ParameterizedTest
  @EnumSource
  void heldRevision_survivesPrunesRestartsAndCrashes(Durability durability) {
    open(settings(durability));
    commit(put("a", "1"), put("b", "1"));
    commit(put("a", "2"));
    Hold hold = hold(2, HOUR);
    for (int round = 0; round < 3; round++) {
      commit(put("a", "x" + round), delete("b"));
      commit(put("a", "y" + round), put("c", "y" + round));
      store().flush();
      prune();
      checkOnlyHeld(2);
      if (round == 1) {
        reopen(settings(durability));
      } else {
        reopenAfterCrash(settings(durability));
      }
      checkOnlyHeld(2);
      assertThat(store().holds().list()).containsExactly(hold);
    }
    long newest = model.newest();
    release(hold);
    store().flush();

    prune();
    StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> store().digest(rev(2), () -> {}));
    assertThat(versions()).containsExactly("a@" + newest, "c@" + newest);
    assertThat(holdRows()).isZero();
    model.checkNewest(store());
  }

  @Test
  void changes_sinceAHeldRevisionBelowTheSafePoint() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("deleted", "1"), put("put", "1"), put("same", "1"));
    Hold hold = hold(1, HOUR);
    commit(put("deleted", "2"), put("put", "2"));
    commit(delete("deleted"), put("put", "3"));
    store().flush();
    prune();
    reopen(settings(Durability.SYNC_ON_COMMIT));
    assertThat(store().status().revisions().prunedTo()).isEqualTo(rev(4));

    KeyRange same = KeyRange.prefix(Key.of("same"));
    ScanOptions options = new ScanOptions(10, Long.MAX_VALUE, false, true);
    try (Snapshot now = store().snapshot()) {
      assertThat(now.changes(KeyRange.ALL, rev(1), options).changes())
          .containsExactly(
              new Change(Key.of("deleted"), null, rev(4)),
              new Change(Key.of("put"), Value.EMPTY, rev(4)));
      assertThat(now.hasChanged(KeyRange.prefix(Key.of("deleted")), rev(1))).isTrue();
      assertThat(now.hasChanged(same, rev(1))).isFalse();

      release(hold);
      StoreFailure.expect(
          ErrorCode.REVISION_PRUNED, () -> now.changes(KeyRange.ALL, rev(1), options));
      assertThat(now.hasChanged(same, rev(1))).isFalse();
      prune();
      StoreFailure.expect(
          ErrorCode.REVISION_PRUNED,
          () -> now.hasChanged(KeyRange.prefix(Key.of("deleted")), rev(1)));
    }
  }

  /** The held revision, that of its hold, the newest one, and none in between. */
  private void checkOnlyHeld(long revision) {
    checkOnlyHeld(revision, revision + 1);
  }

  private void checkOnlyHeld(long revision, long lastUnchanged) {
    model.checkAt(store(), revision);
    model.checkNewest(store());
    StoreFailure.expect(
        ErrorCode.REVISION_PRUNED, () -> store().digest(rev(revision - 1), () -> {}));
    model.checkAt(store(), lastUnchanged);
    StoreFailure.expect(
        ErrorCode.REVISION_PRUNED, () -> store().digest(rev(lastUnchanged + 1), () -> {}));
  }

  /** What a start replays it may have to flush. */
  @Test
  void flushDuringReplay_keepsHeldVersions() {
    open(settings(Durability.SYNC_ON_COMMIT));
    for (int i = 1; i <= 20; i++) {
      commit(put("k" + i % 2, "v" + i));
      if (i == 3) {
        hold(3, HOUR);
      }
    }
    reopenAfterCrash(
        settings(Durability.SYNC_ON_COMMIT).with(new MemTableLimits(1_000, 1_000_000, 1_300)));

    assertThat(store().status().revisions().flushed().value()).isPositive();
    prune();
    assertThat(store().status().revisions().prunedTo().value()).isGreaterThan(3);
    checkOnlyHeld(3);
  }

  /** No flush may leave out what a hold needs that is still to be replayed. */
  @Test
  void flushDuringReplay_keepsVersionsOfAHoldNotYetReplayed() {
    open(settings(Durability.SYNC_ON_COMMIT));
    for (int i = 1; i <= 20; i++) {
      commit(put("k" + i % 2, "v" + i));
    }
    hold(3, HOUR);
    reopenAfterCrash(
        settings(Durability.SYNC_ON_COMMIT).with(new MemTableLimits(1_000, 1_000_000, 1_300)));

    assertThat(store().status().revisions().flushed().value()).isBetween(4L, 20L);
    prune();
    assertThat(store().status().revisions().prunedTo().value()).isGreaterThan(3);
    assertThat(store().status().snapshots().open()).isEqualTo(1);
    checkOnlyHeld(3, 3);
  }

  @Test
  void prune_keepsOnlyHeldAndNewestVersions() {
    open(settings(Durability.SYNC_ON_COMMIT));
    for (int i = 1; i <= 9; i++) {
      commit(put("a", "v" + i));
      store().flush();
      if (i == 3 || i == 6) {
        hold(model.newest(), HOUR);
      }
    }

    prune();

    assertThat(versions()).containsExactly("a@11", "a@7", "a@3");
    assertThat(store().status().snapshots().oldest()).isEqualTo(rev(3));
    assertThat(store().status().snapshots().holds()).isEqualTo(2);
  }

  /** The past of a deleted key goes, except for what a hold reads. */
  @Test
  void hold_leavesAHoleInTheHistoryOfADeletedKey() {
    open(settings(Durability.SYNC_ON_COMMIT).with(new Retention(1, Duration.ZERO)));
    commit(put("a", "first"));
    commit(delete("a"));
    hold(model.newest(), HOUR);
    commit(put("a", "second"));
    commit(delete("a"));
    store().flush();

    prune();
    commit(put("a", "third"));

    try (Snapshot newest = store().snapshot()) {
      assertThat(newest.history(Key.of("a"), 10))
          .extracting(version -> version.revision().value())
          .containsExactly(6L, 5L, 2L);
    }
  }

  @Test
  void hold_defaultsToTheNewestRevision() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    commit(put("a", "2"));

    Hold hold = store().holds().add(nextId(), null, HOUR, "export");

    assertThat(hold)
        .isEqualTo(
            new Hold(
                hold.id(),
                rev(2),
                "export",
                Instant.ofEpochMilli(START),
                Instant.ofEpochMilli(START).plus(HOUR)));
    assertThat(store().holds().find(hold.id())).isEqualTo(hold);
    reopen(settings(Durability.SYNC_ON_COMMIT));
    assertThat(store().holds().find(hold.id())).isEqualTo(hold);
  }

  @Test
  void holds_oldestRevisionFirst() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    commit(put("a", "2"));
    Hold newer = hold(2, HOUR);
    Hold older = hold(1, HOUR);
    clock.advance(Duration.ofMillis(1));
    Hold again = hold(1, HOUR);

    assertThat(store().holds().list()).containsExactly(older, again, newer);
  }

  // What is refused.

  @Test
  void hold_ofARevisionThatCannotBeRead() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    commit(put("a", "2"));
    store().flush();
    prune();

    StoreFailure.expect(ErrorCode.REVISION_IN_FUTURE, () -> hold(3, HOUR));
    assertThat(store().holds().list()).isEmpty();
    assertThat(holdRows()).isZero();
    assertThat(store().status().snapshots().open()).isZero();
    assertThat(KeyRanges.ALL.minus(hold(1, HOUR).exactKeys()).ranges())
        .containsExactly(KeyRange.single(Key.of("a")));
  }

  @Test
  void hold_ofALostRevision() {
    open(settings(Durability.FLUSH_ONLY));
    commit(put("a", "1"));
    store().flush();
    commit(put("a", "2"));
    reopenAfterCrash(settings(Durability.FLUSH_ONLY));

    StoreFailure.expect(ErrorCode.REVISION_LOST, () -> hold(2, HOUR));
  }

  @Test
  void secondHoldOfARevision_outlastsTheFirstHold() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    Hold first = hold(1, HOUR);
    commit(put("a", "2"));
    store().flush();
    prune();

    hold(1, HOUR);
    release(first);
    prune();
    reopenAfterCrash(settings(Durability.SYNC_ON_COMMIT));

    model.checkAt(store(), 1);
    assertThat(versions()).containsExactly("a@3", "a@1");
  }

  @Test
  void hold_tooMany() {
    open(settings(Durability.SYNC_ON_COMMIT).with(new HoldLimits(2, HOUR)));
    commit(put("a", "1"));
    hold(1, HOUR);
    Hold shorter = hold(1, Duration.ofSeconds(10));

    assertThat(StoreFailure.expect(ErrorCode.TOO_MANY_REQUESTS, () -> hold(1, HOUR)).context())
        .containsEntry("limit", 2L)
        .containsEntry("retryAfterMs", 10_000L);
    assertThat(store().status().snapshots().open()).isEqualTo(2);
    release(shorter);
    hold(1, HOUR);
  }

  @ParameterizedTest
  @ValueSource(strings = {"PT0S", "-PT1S", "PT0.000999S", "PT1H0.000000001S", "P99999999D"})
  void hold_ttlOutOfRange_isRefused(String ttl) {
    open(settings(Durability.SYNC_ON_COMMIT).with(new HoldLimits(2, HOUR)));
    commit(put("a", "1"));
    Hold hold = hold(1, HOUR);
    Duration asked = Duration.parse(ttl);

    assertThat(StoreFailure.expect(ErrorCode.MALFORMED_REQUEST, () -> hold(1, asked)).context())
        .containsEntry("field", "ttl");
    StoreFailure.expect(ErrorCode.MALFORMED_REQUEST, () -> store().holds().renew(hold.id(), asked));
    assertThat(store().holds().list()).containsExactly(hold);
  }

  @Test
  void hold_inAReadOnlyStore() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    Hold hold = hold(1, HOUR);
    store().flush();
    crash();
    new SyncedRevisionFile(directory, ID).raiseTo(9);
    open(settings(Durability.SYNC_ON_COMMIT));
    assertThat(store().state()).isEqualTo(StoreState.READ_ONLY);
    clock.advance(HOUR);

    StoreFailure.expect(ErrorCode.STORE_UNAVAILABLE, () -> hold(1, HOUR));
    StoreFailure.expect(ErrorCode.STORE_UNAVAILABLE, () -> store().holds().release(hold.id()));
    StoreFailure.expect(ErrorCode.STORE_UNAVAILABLE, () -> store().holds().renew(hold.id(), HOUR));
    assertThat(store().holds().expireOverdue()).isZero();
    assertThat(holdRows()).isEqualTo(1);
  }

  // Until when.

  @Test
  void expire_letsPruneContinue() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    Hold hold = hold(1, HOUR);
    commit(put("a", "2"));
    store().flush();
    clock.advance(HOUR.minusMillis(1));
    assertThat(store().holds().expireOverdue()).isZero();
    prune();
    model.checkAt(store(), 1);
    clock.advance(Duration.ofMillis(1));

    StoreFailure.expect(ErrorCode.HOLD_NOT_FOUND, () -> store().holds().find(hold.id()));
    StoreFailure.expect(ErrorCode.HOLD_NOT_FOUND, () -> store().holds().renew(hold.id(), HOUR));
    StoreFailure.expect(ErrorCode.HOLD_NOT_FOUND, () -> store().holds().release(hold.id()));
    assertThat(store().holds().list()).isEmpty();
    assertThat(store().holds().expireOverdue()).isEqualTo(1);
    store().flush();
    prune();
    assertThat(versions()).containsExactly("a@3");
    assertThat(holdRows()).isZero();
    StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> store().digest(rev(1), () -> {}));
  }

  /** A clock that is set back must not revive a hold whose versions are gone. */
  @Test
  void open_removesExpiredHoldsPermanently() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    hold(1, HOUR);
    commit(put("a", "2"));
    clock.advance(HOUR);
    reopenAfterCrash(settings(Durability.SYNC_ON_COMMIT));
    assertThat(store().status().snapshots().open()).isZero();
    assertThat(holdRows()).isZero();
    store().flush();
    prune();
    clock.set(START);
    reopen(settings(Durability.SYNC_ON_COMMIT));

    assertThat(store().holds().list()).isEmpty();
    StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> store().digest(rev(1), () -> {}));
  }

  @Test
  void renew_countsFromNow() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    Hold hold = store().holds().add(nextId(), rev(1), HOUR, "x");
    clock.advance(Duration.ofMinutes(30));
    Hold renewed = store().holds().renew(hold.id(), HOUR);
    assertThat(renewed)
        .isEqualTo(new Hold(hold.id(), rev(1), "x", hold.createdAt(), clock.instant().plus(HOUR)));
    clock.advance(Duration.ofMinutes(45));
    assertThat(store().holds().expireOverdue()).isZero();
    reopenAfterCrash(settings(Durability.SYNC_ON_COMMIT));

    assertThat(store().holds().list()).containsExactly(renewed);
    store().holds().renew(hold.id(), Duration.ofSeconds(1));
    clock.advance(Duration.ofSeconds(1));
    assertThat(store().holds().expireOverdue()).as("shorter than before").isEqualTo(1);
  }

  @Test
  void secondRelease_isNotFound() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    Hold hold = hold(1, HOUR);
    Hold other = hold(1, HOUR);
    store().holds().release(hold.id());

    StoreFailure.expect(ErrorCode.HOLD_NOT_FOUND, () -> store().holds().release(hold.id()));
    StoreFailure.expect(ErrorCode.HOLD_NOT_FOUND, () -> store().holds().find("no such thing"));
    assertThat(store().holds().list()).containsExactly(other);
  }

  // Crashes and failures.

  /** Who was told of a change finds it, and the revision that is held, whatever commits promise. */
  @ParameterizedTest
  @EnumSource
  void crash_keepsAcknowledgedHoldChanges(Durability durability) {
    open(settings(durability));
    commit(put("a", "1"));
    Hold renewed = hold(1, HOUR);
    Hold released = hold(1, HOUR);
    store().flush();
    commit(put("a", "2"));
    Hold made = hold(model.newest(), HOUR);
    Hold shortLived = hold(model.newest(), HOUR);
    clock.advance(Duration.ofMinutes(1));
    release(released);
    release(shortLived);
    Hold longer = changed(() -> store().holds().renew(renewed.id(), HOUR));
    logs.powerFailure();
    crash();
    open(settings(durability));

    model.checkNewest(store());
    assertThat(store().holds().list()).containsExactly(longer, made);
    assertThat(store().status().snapshots().open()).isEqualTo(2);
    assertThat(holdRows()).as("rows are those of the last flush").isEqualTo(2);
    store().flush();
    assertThat(holdRows()).isEqualTo(2);
    reopenAfterCrash(settings(durability));
    assertThat(store().holds().list()).containsExactly(longer, made);
    model.checkAt(store(), made.revision().value());
  }

  /** A flush that did not come to its end is done again, whatever it had done. */
  @ParameterizedTest
  @EnumSource
  void flush_failingAtAnyStep_keepsTheHolds(Durability durability) {
    open(settings(durability));
    commit(put("a", "0"));
    List<Hold> expected = new ArrayList<>(List.of(hold(1, HOUR)));
    int steps = 0;
    for (boolean afterEffect : new boolean[] {false, true}) {
      boolean ends = false;
      for (int step = 1; !ends; step++) {
        commit(put("a", "x" + step), put("b", "x" + step));
        commit(put("a", "y" + step));
        expected.add(hold(model.newest(), HOUR));
        release(expected.removeFirst());
        storage().failAt(step, afterEffect);
        ends = flushes();
        reopenAfterCrash(settings(durability));

        assertThat(store().holds().list()).containsExactlyElementsOf(expected);
        model.checkNewest(store());
        model.checkAt(store(), expected.getFirst().revision().value());
        steps++;
      }
    }
    assertThat(steps).as("the rows, the safe point and the versions are steps").isGreaterThan(6);
  }

  private boolean flushes() {
    try {
      store().flush();
      return !storage().hasFailed();
    } catch (StoreException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_IO);
      return false;
    }
  }

  /** A store that applies the log is the same store. */
  @Test
  void logAppliedToAnEmptyStore_reproducesTheHolds(@TempDir Path otherDirectory) {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    Hold renewed = hold(1, HOUR);
    Hold released = hold(1, HOUR);
    commit(put("a", "2"));
    clock.advance(Duration.ofMinutes(1));
    hold(3, HOUR);
    changed(() -> store().holds().renew(renewed.id(), HOUR));
    release(released);

    MvccSettings elsewhere =
        MvccStoreContract.settings(otherDirectory, Durability.FLUSH_ONLY, new MemoryLogs(2));
    MvccStore other =
        MvccStoreFactory.open(
            InMemoryStorageService.create(),
            elsewhere.with(KEEP_ONE),
            clock,
            StoreId.of(2),
            MvccListener.NONE);
    try (LogCursor records = store().parts.log.readAfter(0)) {
      for (LogRecord next = records.next(); next != null; next = records.next()) {
        other.parts.apply(next);
      }

      assertThat(other.holds().list()).isEqualTo(store().holds().list()).hasSize(2);
      assertThat(other.status().snapshots().open()).isEqualTo(2);
      model.checkNewest(other);
    } finally {
      StoreCommits.end(other);
    }
  }

  /** A copy of the store has the row of the flush and not the release, which is in the log. */
  @Test
  void release_whileAFlushWritesTheRow() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    Hold hold = hold(1, HOUR);
    commit(put("a", "2"));
    afterNextWrite = () -> release(hold);

    store().flush();

    assertThat(store().holds().list()).isEmpty();
    assertThat(holdRows()).isEqualTo(1);
    assertThat(versions()).containsExactly("a@3", "a@1");
    store().flush();
    prune();
    assertThat(holdRows()).isZero();
    assertThat(versions()).containsExactly("a@3");
  }

  /** The revision of a change can be read, and names no commit. */
  @Test
  void holdChange_hasARevisionButNoCommit() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    clock.advance(Duration.ofSeconds(2));
    hold(1, HOUR);
    for (int i = 0; i < 2; i++) {
      StoreFailure.expect(
          ErrorCode.NOT_FOUND,
          () -> store().commitReader().commit(rev(2), KeyRanges.ALL, Integer.MAX_VALUE));
      model.checkAt(store(), 2);
      try (Snapshot snapshot = store().snapshotEvenIfPruned(clock.instant()).requireAnyExact()) {
        assertThat(snapshot.revision()).isEqualTo(rev(2));
      }
      FlushResult flushed = store().flush();
      assertThat(flushed.flushed()).isEqualTo(rev(2));
      assertThat(flushed.commits()).isEqualTo(1 - i);
    }
  }

  /** The record of a release may be lost with the log, after a prune has acted on it. */
  @Test
  void open_afterLosingTheReleaseRecord_dropsThePrunedHold() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    Hold released = hold(1, HOUR);
    commit(put("a", "2"));
    Hold kept = hold(3, HOUR);
    store().flush();
    release(released);
    prune();
    assertThat(versions()).containsExactly("a@3");
    crash();
    logs.lose(logs.names().getFirst());

    open(settings(Durability.SYNC_ON_COMMIT));
    assertThat(store().state()).isEqualTo(StoreState.READ_ONLY);
    StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> store().digest(rev(1), () -> {}));
    assertThat(store().holds().list()).containsExactly(kept);
    crash();
    open(settings(Durability.SYNC_ON_COMMIT).withAcceptDataLoss(true));
    assertThat(store().holds().list()).containsExactly(kept);
    reopenAfterCrash(settings(Durability.SYNC_ON_COMMIT));
    assertThat(store().holds().list()).containsExactly(kept);
    StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> store().digest(rev(1), () -> {}));
  }

  /** With the log off the commits of the failed store are only in its heap. */
  @ParameterizedTest
  @EnumSource
  void reopenAfterAFailure_keepsTheHolds(Durability durability) {
    open(settings(durability));
    commit(put("a", "1"));
    store().flush();
    commit(put("a", "2"));
    Hold hold = hold(2, HOUR);
    commit(put("a", "3"));
    MvccStore failed = store();
    failed.abandon("The test says so.");
    open(settings(durability), failed.reopenState());
    commit(put("a", "4"));
    store().flush();
    prune();

    assertThat(store().holds().list()).containsExactly(hold);
    checkOnlyHeld(2);
  }

  /** The log may or may not have taken it: the next start finds out, and until then all is kept. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void change_logCannotBeWritten(boolean afterEffect) {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    Hold hold = hold(1, HOUR);
    storage().failAt(1, afterEffect);

    StoreFailure.expect(ErrorCode.STORE_UNAVAILABLE, () -> store().holds().release(hold.id()));
    assertThat(store().state()).isEqualTo(StoreState.READ_ONLY);
    assertThat(store().holds().list()).containsExactly(hold);
    reopenAfterFailure();
    assertThat(store().holds().list()).isEqualTo(afterEffect ? List.of() : List.of(hold));
    assertThat(store().status().snapshots().open()).isEqualTo(afterEffect ? 0 : 1);

    commit(put("a", "2"));
    storage().failAt(1, afterEffect);
    StoreFailure.expect(ErrorCode.STORE_UNAVAILABLE, () -> hold(1, HOUR));
    List<Hold> unknown = store().holds().list();
    reopenAfterFailure();
    assertThat(store().holds().list())
        .isEqualTo(afterEffect ? unknown : unknown.subList(0, unknown.size() - 1));
  }

  private void reopenAfterFailure() {
    MvccStore failed = store();
    failed.abandon("The test says so.");
    open(settings(Durability.SYNC_ON_COMMIT), failed.reopenState());
  }

  /** What was not ordered leaves nothing behind. */
  @Test
  void failedHold_leavesNoHoldOrSnapshot() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    reopen(settings(Durability.SYNC_ON_COMMIT));
    storage().failAt(1, false); // the first revision is reserved

    StoreFailure.expect(ErrorCode.STORAGE_IO, () -> hold(1, HOUR));

    assertThat(store().holds().list()).isEmpty();
    assertThat(store().status().snapshots().open()).isZero();
  }

  @Test
  void close_refusesEverything() {
    open(settings(Durability.SYNC_ON_COMMIT));
    commit(put("a", "1"));
    Hold hold = hold(1, HOUR);
    store().close();

    StoreFailure.expect(ErrorCode.SHUTTING_DOWN, () -> hold(1, HOUR));
    StoreFailure.expect(ErrorCode.SHUTTING_DOWN, () -> store().holds().list());
    StoreFailure.expect(ErrorCode.SHUTTING_DOWN, () -> store().holds().find(hold.id()));
    StoreFailure.expect(ErrorCode.SHUTTING_DOWN, () -> store().holds().release(hold.id()));
    assertThat(store().holds().expireOverdue()).isZero();
  }

  // The secret and the rule of retention.

  @ParameterizedTest
  @EnumSource
  void secretAndRetention_surviveACrash(Durability durability) {
    MvccSettings milder = settings(durability).with(new Retention(2, Duration.ZERO));
    byte[] secret = {1, 2, 3};
    open(settings(durability));
    commit(put("a", "1"));
    assertThat(changed(() -> store().metadata().secret(secret))).isEqualTo(secret);
    logs.powerFailure();
    reopenAfterCrash(settings(durability));
    model.checkNewest(store());
    assertThat(store().metadata().secret(new byte[] {9})).isEqualTo(secret);

    reopenAfterCrash(milder);
    assertThat(StoreCommits.logged(store(), model.newest()))
        .singleElement()
        .isInstanceOfSatisfying(
            LogRecord.RetentionStateChange.class,
            change -> assertThat(change.state().policy()).isEqualTo(milder.history().retention()));
    model.committed(store().visible().value());
    reopenAfterCrash(milder);
    model.checkNewest(store()); // the log knows the rule

    assertThat(new SecretTable(storage()).get()).isNull();
    assertThat(RetentionTable.read(storage()).policy().defaultRetention()).isEqualTo(KEEP_ONE);
    store().flush();
    assertThat(new SecretTable(storage()).get()).isEqualTo(secret);
    assertThat(RetentionTable.read(storage()).policy()).isEqualTo(milder.history().retention());
    reopenAfterCrash(milder);
    model.checkNewest(store());
    assertThat(store().metadata().secret(new byte[] {9})).isEqualTo(secret);
  }

  /** What a store begins with takes no revision. */
  @Test
  void secret_ofANewStore_isDurable_andTakesNoRevision() {
    open(settings(Durability.SYNC_ON_COMMIT));
    byte[] secret = {1, 2, 3};
    assertThat(store().metadata().secret(secret)).isEqualTo(secret);
    reopenAfterCrash(settings(Durability.SYNC_ON_COMMIT));

    assertThat(store().metadata().secret(new byte[] {9})).isEqualTo(secret);
    assertThat(store().visible()).isEqualTo(Revision.ZERO);
  }

  // What the tests use.

  private MvccSettings settings(Durability durability) {
    return MvccStoreContract.settings(directory, durability, logs).with(KEEP_ONE);
  }

  private void open(MvccSettings settings) {
    open(settings, null);
  }

  private void open(MvccSettings settings, @Nullable ReopenState before) {
    StorageService engine =
        new ForwardingStorageService(lives.open()) {
          @Override
          public void write(StorageBatch batch) {
            super.write(batch);
            Runnable next = afterNextWrite;
            afterNextWrite = () -> {};
            next.run();
          }
        };
    openOver(
        engine,
        opened -> {
          CommitLogOptions failing =
              new CommitLogOptions(
                  opened.over(settings.logs().directory()), settings.logs().segmentBytes());
          return MvccStoreFactory.open(
              opened, settings.with(failing), clock, ID, MvccListener.NONE, before);
        });
    model.loseAbove(store().visible().value());
  }

  private void reopen(MvccSettings settings) {
    store().close();
    open(settings);
  }

  private void crash() {
    logs.kill();
    endProcess();
  }

  private void reopenAfterCrash(MvccSettings settings) {
    crash();
    open(settings);
  }

  private String nextId() {
    return HexFormat.of().toHexDigits(++ids);
  }

  private Hold hold(long revision, Duration ttl) {
    return changed(() -> store().holds().add(nextId(), rev(revision), ttl, null));
  }

  private void release(Hold hold) {
    changed(
        () -> {
          store().holds().release(hold.id());
          return hold;
        });
  }

  /** A change of a hold is a record with a revision of its own. */
  private <T> T changed(Supplier<T> change) {
    long before = store().visible().value();
    T result = change.get();
    assertThat(store().visible().value()).isGreaterThan(before);
    model.committed(store().visible().value());
    return result;
  }

  private void commit(Write... writes) {
    model.committed(StoreCommits.commit(store(), writes), writes);
  }

  private void prune() {
    store().prune(PruneRequest.scheduled(Duration.ofMinutes(1)));
  }

  private static Revision rev(long revision) {
    return new Revision(revision);
  }

  private int holdRows() {
    return new MetaRow("hold/").list(storage(), (key, _) -> key).size();
  }
}
