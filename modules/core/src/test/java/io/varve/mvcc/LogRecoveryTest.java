package io.varve.mvcc;

import static io.varve.log.codec.TestCommits.delete;
import static io.varve.log.codec.TestCommits.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.LogRetention;
import io.varve.log.Write;
import io.varve.log.file.LogDirectory;
import io.varve.log.file.MemoryLogs;
import io.varve.log.segment.HookedLogs;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.StoreFailure;
import io.varve.model.StoreId;
import io.varve.model.api.Durability;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.Retention;
import io.varve.model.status.LostRevisions;
import io.varve.model.status.StoreState;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.recovery.LogOpener;
import io.varve.mvcc.recovery.ReopenState;
import io.varve.mvcc.recovery.SyncedRevisionFile;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.storage.ColumnFamily;
import io.varve.storage.InMemoryStorageService;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests for {@link LogOpener}: logs that are new, replaced or missing. */
@NullMarked
@Timeout(120)
final class LogRecoveryTest {
  private static final StoreId ID = StoreId.of(0xAB);
  private static final String LOG = "00000000000000ab-000000000000000";
  private static final int BLOCK = 16;
  private static final Retention KEEP_ONE = new Retention(1, Duration.ZERO);

  @TempDir Path directory;

  private final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private StoreModel model = new StoreModel();
  private InMemoryStorageService.State state = new InMemoryStorageService.State();
  private MemoryLogs logs = new MemoryLogs(1);
  private @Nullable MvccStore store;

  @AfterEach
  void closeStore() {
    if (store != null) {
      store.close();
    }
  }

  /** As a start on a full disk does. Nothing says whether the third commit was synced. */
  @Test
  void openReadOnly_takesTheDurableRevisionFromTheSyncedFile() {
    open(Durability.SYNC_ON_COMMIT);
    commit(put("a", "1"));
    store().flush();
    commit(put("a", "2"));
    store().recordSyncedRevision();
    commit(put("a", "3"));
    crash();

    store =
        MvccStoreFactory.openReadOnly(
            storage(),
            settings(Durability.SYNC_ON_COMMIT, logs),
            clock,
            MvccListener.NONE,
            null,
            StoreErrors.unavailable("The disk is full."));

    assertThat(store().visible()).isEqualTo(rev(3));
    assertThat(store().durable()).isEqualTo(rev(2));
  }

  // A log that is new.

  /** A disk may lose the newest row of the engine, though it was synced; the log is still there. */
  @Test
  void open_withoutTheMetadataRowOfTheLog_stillUsesTheLog() {
    open(Durability.SYNC_ON_COMMIT);
    commit(put("a", "1"));
    store().flush();
    commit(put("a", "2"));
    crash();
    storage().write(new StorageBatch().delete(ColumnFamily.META, ascii("log")));

    open(Durability.SYNC_ON_COMMIT);

    assertThat(store().status().state()).isEqualTo(StoreState.OPEN);
    model.checkNewest(store());
    assertThat(new StoreMeta(storage()).log().isCreated()).isTrue();
  }

  /** A new log would hide that commits are gone. */
  @Test
  void rowAndLogAreLost_isRefusedUntilTheLossIsAccepted() {
    open(Durability.SYNC_ON_COMMIT);
    commit(put("a", "1"));
    store().flush();
    commit(put("a", "2"));
    store().recordSyncedRevision();
    crash();
    storage().write(new StorageBatch().delete(ColumnFamily.META, ascii("log")));
    logs.lose(LOG + 1);

    StoreException refused =
        StoreFailure.expect(ErrorCode.STORAGE_CORRUPTED, () -> open(Durability.SYNC_ON_COMMIT));
    assertThat(refused.detail()).contains("revision 2", "revision 1", "accept-data-loss");
    assertThat(new StoreMeta(storage()).log().isCreated()).isFalse();

    open(settings(Durability.SYNC_ON_COMMIT, logs).withAcceptDataLoss(true), null);
    model.loseAbove(1);
    model.checkNewest(store());
    assertThat(store().status().revisions().lost())
        .containsExactly(new LostRevisions(rev(1), rev(BLOCK)));
  }

  /** The machine ends at any change to the files of the log. */
  @Test
  void open_powerFailureAtAnyLogOperation_recovers() {
    int ends = 0;
    boolean ended = true;
    for (int last = 0; ended; last++) {
      beginAnew(last);
      AtomicInteger left = new AtomicInteger(last);
      HookedLogs ending =
          new HookedLogs(
              logs,
              (_, action) -> {
                if (left.getAndDecrement() <= 0) {
                  throw new IOException("The machine has ended.");
                }
                action.run();
              });
      ended = isRefused(openStorage(), ending);
      ends += ended ? 1 : 0;
      logs.powerFailure();
      open(Durability.SYNC_ON_COMMIT);
      model.checkNewest(store());
      model.checkFrom(store(), 0);
      assertThat(logs.names()).containsExactly(LOG + 1);
      assertThat(store().status().state()).isEqualTo(StoreState.OPEN);
      store().close();
    }
    assertThat(ends).isGreaterThanOrEqualTo(4);
  }

  // A log that is missing.

  @Test
  void missingLog_opensForReading() {
    open(Durability.SYNC_ON_COMMIT);
    commit(put("a", "1"));
    store().flush();
    commit(put("a", "2"));
    store().close();
    store = null;
    logs.lose(LOG + 1);

    for (int start = 0; start < 2; start++) {
      open(Durability.SYNC_ON_COMMIT);
      assertThat(store().state()).isEqualTo(StoreState.READ_ONLY);
      assertThat(store().stateReason())
          .contains(LOG + 1, "missing", "accept-data-loss")
          .containsOnlyOnce("Restore a backup or a checkpoint");
      model.checkNewest(store()); // a clean stop has flushed it
      store().close();
    }
  }

  /** All that is flushed stays; of the rest it is said that it is lost. */
  @Test
  void missingLog_withAcceptedDataLoss_keepsFlushedCommits() {
    open(settings(Durability.SYNC_ON_COMMIT, logs).with(KEEP_ONE), null);
    commit(put("a", "1"));
    store().flush();
    commit(put("a", "2"));
    store().flush();
    commit(put("a", "3"));
    store().recordSyncedRevision();
    crash();
    logs.lose(LOG + 1);
    MvccSettings settings = settings(Durability.SYNC_ON_COMMIT, logs).with(KEEP_ONE);
    open(settings.withAcceptDataLoss(true), null);
    model.loseAbove(2);

    model.checkNewest(store());
    assertThat(store().status().state()).isEqualTo(StoreState.OPEN);
    assertThat(store().status().revisions().lost())
        .containsExactly(new LostRevisions(rev(2), rev(BLOCK)));
    assertThat(logs.names()).contains(LOG + 2);
    StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> store().commitReader().after(rev(1)));
    assertThat(store().commitReader().commit(rev(2), KeyRanges.ALL, 1).writes())
        .as("from the history")
        .hasSize(1);
    StoreFailure.expect(
        ErrorCode.REVISION_LOST, () -> store().commitReader().commit(rev(3), KeyRanges.ALL, 1));
    clock.advance(Duration.ofSeconds(2));
    assertThat(store().prune(PruneRequest.scheduled(Duration.ofMinutes(1))).versions())
        .as("no log names a@1")
        .isEqualTo(1);
    commit(put("a", "4"));
    crash();
    open(settings, null);
    assertThat(store().status().state()).as("accepted once").isEqualTo(StoreState.OPEN);
    model.checkNewest(store());
  }

  /** As after a copy of the engine's files was put back, with the log left as it was. */
  @Test
  void logThatBeginsAfterTheStore_isReplacedWhenTheLossIsAccepted() {
    MvccSettings settings =
        settings(Durability.SYNC_ON_COMMIT, logs)
            .with(KEEP_ONE)
            .with(new LogRetention(Duration.ZERO, 0));
    open(settings, null);
    commit(put("a", "1"));
    store().flush();
    InMemoryStorageService.State old = state.copy();
    for (int file = 0; file < 3; file++) {
      commit(put("a", "x".repeat(20_000)));
      store().flush();
    }
    clock.advance(Duration.ofMinutes(1));
    assertThat(
            store()
                .prune(PruneRequest.scheduled(Duration.ofMinutes(1)))
                .progress()
                .logRecordsUpTo())
        .isGreaterThan(rev(1));
    crash();
    state = old;
    open(settings, null);
    assertThat(store().stateReason()).contains("The log begins after revision");
    crash();

    open(settings.withAcceptDataLoss(true), null);
    model.loseAbove(1);
    model.checkNewest(store());
    assertThat(commit(put("b", "later"))).as("no revision twice").isGreaterThan(4);
    crash();

    open(settings, null);
    assertThat(store().state()).as("accepted once").isEqualTo(StoreState.OPEN);
    model.checkNewest(store());
  }

  // A store in place of one that failed.

  /** With the log off, what was seen is in the heap alone: the new log gets it first. */
  @ParameterizedTest
  @EnumSource
  void unflushedCommits_areInTheNewLog(Durability next) {
    open(Durability.FLUSH_ONLY);
    commit(put("a", "1"));
    store().flush();
    commit(put("a", "2"));
    commit(put("b", "3"), delete("a"));
    MvccStore failed = store();
    failed.engineFailed();
    failed.abandon("the test says so");
    open(settings(next, logs), failed.reopenState());

    assertThat(store().visible()).isEqualTo(rev(3));
    assertThat(store().status().revisions().lost()).isEmpty();
    model.checkNewest(store());
    model.checkFrom(store(), 0);
    assertThat(commit(put("a", "4"))).as("revisions go on densely").isEqualTo(4);
    if (next == Durability.FLUSH_ONLY) {
      store().flush();
    }
    reopenAfterCrash(next);
    assertThat(store().visible()).isEqualTo(rev(4));
    model.checkNewest(store());
    for (long revision = 1; revision <= 4; revision++) {
      assertThat(store().commitReader().commit(rev(revision), KeyRanges.ALL, 9).writes())
          .isNotEmpty();
    }
  }

  // What the tests use.

  private void beginAnew(long seed) {
    store = null;
    state = new InMemoryStorageService.State();
    logs = new MemoryLogs(seed);
    model = new StoreModel();
    new SyncedRevisionFile(directory, ID).raiseTo(0);
  }

  private static MvccSettings settings(Path directory, Durability durability, LogDirectory logs) {
    return MvccStoreContract.settings(directory, durability, logs);
  }

  private MvccSettings settings(Durability durability, LogDirectory in) {
    return settings(directory, durability, in);
  }

  private StorageService openStorage() {
    return InMemoryStorageService.over(state);
  }

  /** The engine beside the store. */
  private StorageService storage() {
    return openStorage();
  }

  private void open(Durability durability) {
    open(settings(durability, logs), null);
  }

  private void open(MvccSettings settings, @Nullable ReopenState before) {
    store = null;
    store = MvccStoreFactory.open(openStorage(), settings, clock, ID, MvccListener.NONE, before);
  }

  /** Whether a store cannot be opened; one that can be is ended. */
  private boolean isRefused(StorageService storage, LogDirectory in) {
    MvccSettings settings = settings(Durability.SYNC_ON_COMMIT, in);
    try {
      MvccStore opened = MvccStoreFactory.open(storage, settings, clock, ID, MvccListener.NONE);
      logs.kill();
      StoreCommits.end(opened);
      return false;
    } catch (StoreException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_IO);
      return true;
    }
  }

  private void crash() {
    logs.kill();
    StoreCommits.end(store());
    store = null;
  }

  private void reopenAfterCrash(Durability durability) {
    crash();
    open(durability);
  }

  private MvccStore store() {
    assertThat(store).isNotNull();
    return store;
  }

  private long commit(Write... writes) {
    long revision = StoreCommits.commit(store(), writes);
    model.committed(revision, writes);
    return revision;
  }

  private static Revision rev(long revision) {
    return new Revision(revision);
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
