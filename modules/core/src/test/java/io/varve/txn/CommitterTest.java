package io.varve.txn;

import static io.varve.txn.ControlledManager.SERIALIZABLE;
import static io.varve.txn.ControlledManager.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.entry;
import static org.awaitility.Awaitility.await;

import io.varve.commit.CommitPipeline;
import io.varve.commit.CommitTicket;
import io.varve.commit.LargeCommitLimiter;
import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.log.file.MemoryLogs;
import io.varve.log.segment.ControlledLogs;
import io.varve.memtable.MemTableLimits;
import io.varve.memtable.PreparedWrites;
import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.Provenance;
import io.varve.model.status.StoreState;
import io.varve.mvcc.MvccListener;
import io.varve.storage.InMemoryStorageService;
import io.varve.txn.bulk.AdaptiveBatchReport;
import io.varve.txn.bulk.AdaptiveBatchWriter;
import io.varve.txn.conflict.Conflict;
import io.varve.txn.conflict.ConflictKind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests for {@link Committer} and the {@link io.varve.commit.CommitPipeline} behind it. The first
 * write of the log is held up until others have queued, so that what happens meanwhile is certain.
 */
@Timeout(60)
@Tag("race")
final class CommitterTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration MOMENT = Duration.ofMillis(20);
  private static final int CLIENTS = 8;

  @TempDir Path directory;
  private final InMemoryStorageService.State state = new InMemoryStorageService.State();
  private final MemoryLogs logs = new MemoryLogs(1);

  @SuppressWarnings("NullAway.Init") // by start, the first thing in each test
  private ControlledManager manager;

  private ControlledManager start(Durability durability) {
    manager = ControlledManager.in(directory, state).on(logs).with(durability).start();
    return manager;
  }

  private ControlledManager start(ControlledManager.Builder builder) {
    manager = builder.start();
    return manager;
  }

  @AfterEach
  void close() {
    manager.close();
  }

  /** Runs on a thread of its own. */
  private static <T> FutureTask<T> run(Callable<T> work) {
    return runOn(Thread.ofVirtual(), work);
  }

  private static <T> FutureTask<T> runOn(Thread.Builder thread, Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    thread.start(task);
    return task;
  }

  /** Commits a blind put by a transaction of its own. */
  private FutureTask<CommitResult> commit(String key, String value) {
    return run(() -> commitHere(key, value));
  }

  private CommitResult commitHere(String key, String value) {
    try (Transaction transaction = manager.begin(SERIALIZABLE)) {
      transaction.put(Key.of(key), Value.of(value));
      return transaction.commit();
    }
  }

  private static CommitResult committed(long revision) {
    return new CommitResult.Committed(new Revision(revision), true, List.of());
  }

  private static StoreException failure(Future<?> task) throws InterruptedException {
    try {
      Object result = task.get();
      throw new AssertionError("did not fail but returned " + result);
    } catch (ExecutionException e) {
      return (StoreException) Objects.requireNonNull(e.getCause());
    }
  }

  private static void assertUnknown(StoreException e) {
    assertThat(e.code()).isEqualTo(ErrorCode.STORE_UNAVAILABLE);
    assertThat(e.context()).containsExactly(entry("outcome", "unknown"));
    assertThat(e)
        .hasMessage(
            "The write could not be confirmed: it may or may not be stored."
                + " Read before you retry.");
  }

  private static void assertRefused(ErrorCode code, ThrowingCallable call) {
    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(call)
        .returns(code, StoreException::code);
  }

  private void assertReadOnly(String reason) {
    assertThat(manager.store.status().state()).isEqualTo(StoreState.READ_ONLY);
    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(() -> commitHere("later", "1"))
        .returns(ErrorCode.STORE_UNAVAILABLE, StoreException::code)
        .withMessage("The store is read-only. " + reason)
        .satisfies(e -> assertThat(e.context()).isEmpty());
  }

  // In all three durabilities.

  @ParameterizedTest
  @EnumSource
  void commit_isVisibleWhenItReturns(Durability durability) {
    start(durability);

    for (int i = 1; i <= 5; i++) {
      assertThat(commitHere("a", "v" + i)).isEqualTo(committed(i));
      assertThat(manager.store.visible()).isEqualTo(new Revision(i));
      assertThat(manager.value("a")).isEqualTo("v" + i);
    }
    assertThat(manager.store.durable())
        .isEqualTo(new Revision(durability == Durability.SYNC_ON_COMMIT ? 5 : 0));
    assertThat(manager.log.written()).hasSize(durability == Durability.FLUSH_ONLY ? 0 : 5);
  }

  @ParameterizedTest
  @EnumSource
  void commit_survivesACleanStop(Durability durability) {
    start(durability);
    commitHere("a", "1");
    commitHere("b", "2");

    manager.close();
    logs.powerFailure();
    start(durability);

    assertThat(manager.value("a")).isEqualTo("1");
    assertThat(manager.value("b")).isEqualTo("2");
    assertThat(commitHere("a", "3")).isEqualTo(committed(3));
  }

  @ParameterizedTest
  @EnumSource
  void concurrentCommitsToOneKey_loseNoUpdate(Durability durability) throws Exception {
    start(durability);
    List<FutureTask<CommitResult>> clients = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(
          run(
              () ->
                  new CommitResult.Committed(
                      manager.commit(
                          view -> {
                            String before = get(view, "n");
                            int n = before == null ? 0 : Integer.parseInt(before);
                            view.put(Key.of("n"), Value.of(Integer.toString(n + 1)));
                          }),
                      true,
                      List.of())));
    }

    long done = 0;
    for (FutureTask<CommitResult> client : clients) {
      done += succeeded(client) ? 1 : 0;
    }
    assertThat(manager.value("n")).isEqualTo(Long.toString(done));
    assertThat(manager.transactions.activeTransactions()).isZero();
  }

  /** Whether it committed; the only failure there may be is that it met others too often. */
  private static boolean succeeded(Future<?> task) throws InterruptedException {
    try {
      task.get();
      return true;
    } catch (ExecutionException e) {
      assertThat(e.getCause())
          .isInstanceOfSatisfying(
              StoreException.class,
              conflict -> assertThat(conflict.code()).isEqualTo(ErrorCode.TRANSACTION_CONFLICT));
      return false;
    }
  }

  @Test
  void commit_syncsAtTheInterval() {
    TransactionSettings often = ControlledManager.settings(MINUTE, MINUTE, Duration.ofMillis(1));
    start(ControlledManager.in(directory).with(Durability.SYNC_ON_INTERVAL).with(often));

    commitHere("a", "1");

    await().until(() -> manager.store.durable().equals(new Revision(1)));
  }

  // Who writes the log.

  /** The thread that commits, without a hand-over, where a write is a copy and needs no sync. */
  @Test
  void commit_withoutSync_isWrittenByTheCallingThread() throws Exception {
    start(Durability.SYNC_ON_INTERVAL);

    commitHere("a", "1");
    assertThat(manager.log.lastWriter()).isSameAs(Thread.currentThread());

    commit("b", "2").get();
    assertThat(manager.log.lastWriter()).matches(Thread::isVirtual, "is the thread of the commit");
  }

  @Test
  void commit_withSync_isWrittenByTheLogThread() {
    start(Durability.SYNC_ON_COMMIT);

    commitHere("a", "1");

    assertThat(manager.log.lastWriter()).extracting(Thread::getName).isEqualTo("varve-log");
  }

  /** What comes while a thread copies into the log waits for the commit lock. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commit_duringAnotherLogWrite_waitsAndSucceeds(boolean virtual) throws Exception {
    start(Durability.SYNC_ON_INTERVAL);
    ControlledLogs.Hold hold = manager.log.holdNextWrite();
    List<FutureTask<CommitResult>> commits = new ArrayList<>();
    commits.add(runOn(Thread.ofPlatform(), () -> commitHere("first", "v")));
    hold.awaitEntered();
    for (int i = 0; i < CLIENTS; i++) {
      String key = "k" + i;
      Thread.Builder thread = virtual ? Thread.ofVirtual() : Thread.ofPlatform();
      commits.add(runOn(thread, () -> commitHere(key, "v")));
    }
    assertThat(manager.store.visible()).isEqualTo(Revision.ZERO);

    hold.release();

    for (FutureTask<CommitResult> commit : commits) {
      assertThat(commit.get()).isInstanceOf(CommitResult.Committed.class);
    }
    assertThat(manager.store.visible()).isEqualTo(new Revision(1 + CLIENTS));
  }

  /** A disk that hangs must not hold up those for good that have not begun. */
  @Test
  void commit_behindAThreadThatHangsIsRefused() throws Exception {
    start(
        ControlledManager.in(directory)
            .with(Durability.SYNC_ON_INTERVAL)
            .with(ControlledManager.settings(MINUTE, Duration.ofMillis(200), MINUTE)));
    ControlledLogs.Hold hold = manager.log.holdNextWrite();
    FutureTask<CommitResult> first = commit("first", "v");
    hold.awaitEntered();

    assertRefused(ErrorCode.WRITE_STALL, () -> commitHere("second", "v"));
    await().until(manager.transactions::isStuck);

    hold.release();
    assertUnknown(failure(first));
    assertThat(manager.value("first")).isEqualTo("v");
  }

  /** Nobody is forgotten, whoever writes, watches or sleeps. */
  @Test
  void commit_fromVirtualAndPlatformThreads_isLoggedInOrder() throws Exception {
    start(Durability.SYNC_ON_INTERVAL);
    int each = 500;
    List<FutureTask<Integer>> clients = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      String key = "k" + i;
      Thread.Builder thread = i % 3 == 0 ? Thread.ofVirtual() : Thread.ofPlatform();
      clients.add(
          runOn(
              thread,
              () -> {
                for (int n = 1; n <= each; n++) {
                  commitHere(key, Integer.toString(n));
                  assertThat(manager.value(key)).isEqualTo(Integer.toString(n));
                }
                return each;
              }));
    }

    for (FutureTask<Integer> client : clients) {
      assertThat(client.get()).isEqualTo(each);
    }
    long commits = (long) each * CLIENTS;
    assertThat(manager.store.visible()).isEqualTo(new Revision(commits));
    assertThat(manager.log.written().stream().flatMap(List::stream))
        .containsExactlyElementsOf(LongStream.rangeClosed(1, commits).boxed().toList());
  }

  // Group commit.

  @Test
  void batch_containsAllQueuedCommits() throws Exception {
    start(Durability.SYNC_ON_COMMIT);
    ControlledLogs.Hold hold = manager.log.holdNextWrite();
    List<FutureTask<CommitResult>> commits = new ArrayList<>();
    commits.add(commit("k0", "v"));
    hold.awaitEntered();
    for (int i = 1; i <= CLIENTS; i++) {
      commits.add(commit("k" + i, "v"));
    }
    manager.awaitOrdered(1 + CLIENTS);

    assertThat(commits).noneMatch(Future::isDone);
    assertThat(manager.store.visible()).isEqualTo(Revision.ZERO);
    assertThat(manager.value("k0")).isNull();

    hold.release();
    for (FutureTask<CommitResult> commit : commits) {
      assertThat(commit.get()).isInstanceOf(CommitResult.Committed.class);
    }
    assertThat(manager.log.written())
        .containsExactly(List.of(1L), LongStream.rangeClosed(2, 1 + CLIENTS).boxed().toList());
    assertThat(manager.store.visible()).isEqualTo(new Revision(1 + CLIENTS));
  }

  @Test
  void batch_twoBlindWritesToOneKey_keepsTheLastValue() throws Exception {
    start(Durability.SYNC_ON_COMMIT);
    ControlledLogs.Hold hold = manager.log.holdNextWrite();
    FutureTask<CommitResult> other = commit("other", "v");
    hold.awaitEntered();

    AdaptiveBatchWriter blind = manager.transactions.bulkWriter(0, null, null, _ -> {});
    FutureTask<AdaptiveBatchReport> first =
        run(
            () -> {
              blind.put(Key.of("k"), Value.of("first"));
              return blind.finish();
            });
    manager.awaitOrdered(2);
    AdaptiveBatchWriter again = manager.transactions.bulkWriter(0, null, null, _ -> {});
    FutureTask<AdaptiveBatchReport> second =
        run(
            () -> {
              again.put(Key.of("k"), Value.of("second"));
              return again.finish();
            });
    manager.awaitOrdered(3);
    hold.release();

    assertThat(other.get()).isEqualTo(committed(1));
    assertThat(first.get().revision()).isEqualTo(new Revision(2));
    assertThat(second.get().revision()).isEqualTo(new Revision(3));
    assertThat(manager.log.written()).containsExactly(List.of(1L), List.of(2L, 3L));
    assertThat(manager.value("k")).isEqualTo("second");

    manager.close();
    start(Durability.SYNC_ON_COMMIT);
    assertThat(manager.value("k")).isEqualTo("second");
  }

  @Test
  void commit_conflictsWithAnOrderedCommitThatIsNotYetLogged() throws Exception {
    start(Durability.SYNC_ON_COMMIT);
    ControlledLogs.Hold hold = manager.log.holdNextWrite();
    try (Transaction second = manager.begin(SERIALIZABLE)) {
      second.put(Key.of("k"), Value.of("second"));
      FutureTask<CommitResult> first = commit("k", "first");
      hold.awaitEntered();

      // The first is neither logged nor visible, and yet it counts.
      assertThat(second.commit())
          .isEqualTo(
              new CommitResult.Conflicted(
                  List.of(
                      new Conflict(
                          Key.of("k"),
                          ConflictKind.WRITE_WRITE,
                          Revision.ZERO,
                          new Revision(1),
                          null,
                          null))));
      hold.release();
      assertThat(first.get()).isEqualTo(committed(1));
    }
    assertThat(manager.value("k")).isEqualTo("first");
  }

  @Test
  void commit_checksForConflictsAgainUnderTheLock() throws Exception {
    start(Durability.FLUSH_ONLY);
    CommitPipeline commits = manager.store.commits();
    try (Transaction second = manager.begin(SERIALIZABLE)) {
      second.get(Key.of("k"));
      second.put(Key.of("other"), Value.of("second"));
      FutureTask<CommitResult> commit = new FutureTask<>(second::commit);
      PreparedWrites first =
          commits.prepare(
              WriteSet.of(List.of(new Write(Key.of("k"), Value.of("first")))), List.of());
      CommitTicket ticket =
          commits.commit(
              Provenance.NONE,
              first,
              () -> { // under the lock
                Thread thread = Thread.ofPlatform().start(commit);
                await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
                return true;
              },
              MINUTE);
      assertThat(ticket).isNotNull();

      assertThat(commit.get())
          .isInstanceOfSatisfying(
              CommitResult.Conflicted.class,
              result ->
                  assertThat(result.conflicts())
                      .extracting(Conflict::conflictRevision)
                      .containsExactly(new Revision(1)));
    }
    assertThat(manager.value("other")).isNull();
  }

  // Failures of the log.

  @Test
  void failedLogWrite_failsQueuedCommits_andKeepsEarlierCommits() throws Exception {
    start(Durability.SYNC_ON_COMMIT);
    commitHere("k0", "before");
    ControlledLogs.Hold hold = manager.log.holdNextWrite();
    List<FutureTask<CommitResult>> commits = new ArrayList<>();
    commits.add(commit("k0", "lost"));
    hold.awaitEntered();
    for (int i = 1; i <= CLIENTS; i++) {
      commits.add(commit("k" + i, "lost"));
    }
    manager.awaitOrdered(2 + CLIENTS);
    manager.log.failWrites();
    hold.release();

    for (FutureTask<CommitResult> commit : commits) {
      StoreException failure = failure(commit);
      assertUnknown(failure);
      assertThat(failure).hasRootCauseInstanceOf(IOException.class);
    }
    manager.log.heal();
    assertReadOnly("Writing the log failed.");
    assertThat(manager.value("k0")).isEqualTo("before");
    assertThat(manager.value("k1")).isNull();
    assertThat(manager.store.visible()).isEqualTo(new Revision(1));
    try (Transaction reader = manager.begin(SERIALIZABLE)) {
      assertThat(get(reader, "k0")).isEqualTo("before");
      assertThat(get(reader, "k1")).isNull();
    }
    assertThat(manager.log.written()).hasSize(1);
    assertThat(manager.transactions.activeTransactions()).isZero();

    manager.close();
    start(Durability.SYNC_ON_COMMIT);
    assertThat(manager.value("k0")).isEqualTo("before");
    assertThat(commitHere("k1", "after")).isInstanceOf(CommitResult.Committed.class);
  }

  /** A commit that waits for the lock has not begun: it is refused, and its outcome is known. */
  @Test
  void failedLogWrite_withoutSync_refusesTheNextCommit() throws Exception {
    start(Durability.SYNC_ON_INTERVAL);
    commitHere("k0", "before");
    ControlledLogs.Hold hold = manager.log.holdNextWrite();
    FutureTask<CommitResult> first = commit("k0", "lost");
    hold.awaitEntered();
    FutureTask<CommitResult> second = commit("k1", "refused");
    manager.log.failWrites();
    hold.release();

    assertUnknown(failure(first));
    assertThat(failure(second))
        .returns(ErrorCode.STORE_UNAVAILABLE, StoreException::code)
        .hasMessageStartingWith("The store is read-only.");
    assertThat(manager.value("k0")).isEqualTo("before");
  }

  /** Those who wait park without a limit: they must hear of it whatever a listener does. */
  @Test
  void failedLogWrite_failsWaitingCommits_evenIfTheListenerThrows() throws Exception {
    var failing =
        new MvccListener() {
          @Override
          public void becameReadOnly(String reason, Throwable cause) {
            throw new IllegalStateException("a listener's own failure");
          }
        };
    start(ControlledManager.in(directory).with(Durability.SYNC_ON_COMMIT).with(failing));
    ControlledLogs.Hold hold = manager.log.holdNextWrite();
    FutureTask<CommitResult> first = commit("a", "1");
    hold.awaitEntered();
    FutureTask<CommitResult> second = commit("b", "2");
    manager.awaitOrdered(2);
    manager.log.failWrites();

    hold.release();

    for (FutureTask<CommitResult> commit : List.of(first, second)) {
      assertThatExceptionOfType(ExecutionException.class)
          .isThrownBy(commit::get)
          .havingCause()
          .isInstanceOfSatisfying(
              StoreException.class,
              e -> assertThat(e.code()).isEqualTo(ErrorCode.STORE_UNAVAILABLE));
    }
  }

  @Test
  void failedLogWrite_leavesVisibleCommitsReadable() throws Exception {
    start(Durability.SYNC_ON_COMMIT);
    manager.put("k", "before");
    manager.log.failWrites();
    assertUnknown(failure(commit("k", "lost")));

    Executed<String> read =
        manager.transactions.execute(SERIALIZABLE, view -> String.valueOf(get(view, "k")));
    assertThat(read.result()).isEqualTo("before");
    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(() -> manager.put("k", "later"))
        .returns(ErrorCode.STORE_UNAVAILABLE, StoreException::code)
        .withMessageStartingWith("The store is read-only.");
  }

  @Test
  void failedLogWrite_failsWaitingReadersAtOnce() throws Exception {
    start(
        ControlledManager.in(directory)
            .with(ControlledManager.settings(MINUTE, Duration.ofDays(1), Duration.ofHours(1))));
    ControlledLogs.Hold hold = manager.log.holdNextWrite();
    FutureTask<CommitResult> writer = commit("k", "lost");
    hold.awaitEntered();
    manager.awaitOrdered(1);
    FutureTask<Executed<String>> reader =
        new FutureTask<>(
            () ->
                manager.transactions.execute(SERIALIZABLE, view -> String.valueOf(get(view, "k"))));
    Thread thread = Thread.ofPlatform().start(reader);
    await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
    manager.log.failWrites();
    hold.release();

    assertThat(failure(reader).code()).isEqualTo(ErrorCode.STORE_UNAVAILABLE);
    assertUnknown(failure(writer));
  }

  @Test
  void commit_conflictingInAReadOnlyStore() throws Exception {
    start(Durability.SYNC_ON_COMMIT);
    try (Transaction transaction = manager.begin(SERIALIZABLE)) {
      transaction.put(Key.of("k"), Value.of("mine"));
      manager.log.failWrites();
      assertUnknown(failure(commit("k", "lost")));

      // Running it again would not help.
      assertRefused(ErrorCode.STORE_UNAVAILABLE, transaction::commit);
    }
  }

  @Test
  void sync_failingAtTheInterval() {
    var reasons = new ArrayList<String>();
    var listener =
        new MvccListener() {
          @Override
          public void becameReadOnly(String reason, Throwable cause) {
            reasons.add(reason);
          }
        };
    TransactionSettings often = ControlledManager.settings(MINUTE, MINUTE, Duration.ofMillis(1));
    start(
        ControlledManager.in(directory, state)
            .on(logs)
            .with(Durability.SYNC_ON_INTERVAL)
            .with(listener)
            .with(often));
    commitHere("k", "1");
    manager.log.failSyncs();
    // Whether this one is still acknowledged is open: the sync may fail before it is written.
    FutureTask<CommitResult> racing = commit("k", "2");

    await().until(() -> manager.store.status().state() == StoreState.READ_ONLY);
    manager.log.heal();
    await().until(racing::isDone);
    // The log takes nothing more after a failed sync, so the write may be what tells of it.
    assertThat(reasons).hasSize(1);
    assertThat(reasons.getFirst()).isIn("Syncing the log failed.", "Writing the log failed.");
    assertReadOnly(reasons.getFirst());
    assertThat(manager.store.durable()).isLessThanOrEqualTo(new Revision(1));
    assertThat(manager.value("k")).isIn("1", "2");
  }

  /** What the log has got by then is as good as ever; nothing is ordered after it. */
  @Test
  void store_failingWhileCommitsAreQueued() throws Exception {
    start(Durability.SYNC_ON_COMMIT);
    ControlledLogs.Hold hold = manager.log.holdNextWrite();
    FutureTask<CommitResult> first = commit("k1", "1");
    hold.awaitEntered();
    FutureTask<CommitResult> second = commit("k2", "1");
    manager.awaitOrdered(2);
    manager.store.engineFailed();
    assertRefused(ErrorCode.STORE_UNAVAILABLE, () -> commitHere("k3", "1"));
    hold.release();

    assertThat(first.get()).isEqualTo(committed(1));
    assertThat(second.get()).isEqualTo(committed(2));
    assertThat(manager.value("k2")).isEqualTo("1");
  }

  @ParameterizedTest
  @EnumSource
  void order_failingToReserveRevisions(Durability durability) {
    start(ControlledManager.in(directory, state).on(logs).with(durability).withRevisionBlock(2));
    commitHere("k", "1");
    commitHere("k", "2");
    manager.storage.failNextMetaWrite();

    assertRefused(ErrorCode.STORAGE_IO, () -> commitHere("k", "3"));

    // A failed sync is not tried again.
    assertReadOnly("Applying a commit failed.");
    assertThat(manager.value("k")).isEqualTo("2");

    manager.close();
    start(durability);
    if (durability != Durability.FLUSH_ONLY) {
      assertThat(manager.value("k")).isEqualTo("2");
    }
    assertThat(commitHere("k", "4")).isInstanceOf(CommitResult.Committed.class);
  }

  @Test
  void order_failingListenerLosesNoAcknowledgedCommit() {
    var listener =
        new MvccListener() {
          @Override
          public void flushNeeded() {
            throw new IllegalStateException("listener");
          }
        };
    start(
        ControlledManager.in(directory, state)
            .on(logs)
            .with(listener)
            .with(new MemTableLimits(1_000_000, 2, 2_000_000)));
    commitHere("k", "1");

    // The second commit is in a memtable, but was never queued for the log.
    assertThatExceptionOfType(IllegalStateException.class).isThrownBy(() -> commitHere("k", "2"));
    assertRefused(ErrorCode.STORE_UNAVAILABLE, () -> commitHere("k", "3"));
    assertThat(manager.value("k")).isEqualTo("1");
  }

  // Waiting.

  @Test
  void commit_timesOut() throws Exception {
    start(ControlledManager.in(directory).with(ControlledManager.settings(MINUTE, MOMENT, MINUTE)));
    ControlledLogs.Hold hold = manager.log.holdNextWrite();
    FutureTask<CommitResult> commit = commit("k", "1");
    hold.awaitEntered();

    StoreException failure = failure(commit);
    assertUnknown(failure);
    assertThat(failure).hasNoCause();
    assertThat(manager.transactions.activeTransactions()).isZero();

    hold.release();
    await().until(() -> manager.store.visible().equals(new Revision(1)));
    assertThat(manager.value("k")).isEqualTo("1");
  }

  @Test
  void commit_interruptedWhileWaiting() throws Exception {
    start(Durability.SYNC_ON_COMMIT);
    ControlledLogs.Hold hold = manager.log.holdNextWrite();
    var interruptedAfterwards = new AtomicInteger();
    FutureTask<CommitResult> commit =
        new FutureTask<>(
            () -> {
              CommitResult result = commitHere("k", "1");
              interruptedAfterwards.set(Thread.interrupted() ? 1 : -1);
              return result;
            });
    Thread thread = Thread.ofPlatform().start(commit);
    hold.awaitEntered();
    thread.interrupt();
    await().until(() -> !thread.isInterrupted()); // it took note, and waits on
    assertThat(commit).isNotDone();

    hold.release();

    assertThat(commit.get()).isEqualTo(committed(1));
    assertThat(interruptedAfterwards).hasValue(1);
  }

  @Test
  void commit_ofAnInterruptedThread() throws Exception {
    start(Durability.SYNC_ON_COMMIT);

    FutureTask<Boolean> interrupted =
        run(
            () -> {
              Thread.currentThread().interrupt();
              return commitHere("k", "1").equals(committed(1)) && Thread.interrupted();
            });

    assertThat(interrupted.get()).isTrue();
  }

  // Full memtables.

  /** Room for one commit of 1000 bytes and none beside it. */
  private static final MemTableLimits TIGHT = new MemTableLimits(1, 1_000, 1_000);

  @ParameterizedTest
  @EnumSource
  void fullMemTables_stallAndThenRefuseACommit(Durability durability) {
    var asked = new AtomicInteger();
    var listener =
        new MvccListener() {
          @Override
          public void flushNeeded() {
            asked.incrementAndGet();
          }
        };
    start(
        ControlledManager.in(directory)
            .with(durability)
            .with(TIGHT)
            .with(listener)
            .with(ControlledManager.settings(MOMENT, MINUTE, MINUTE)));
    commitHere("k", "x".repeat(1_000));
    assertThat(asked).hasValue(1);

    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(() -> commitHere("k", "2"))
        .returns(ErrorCode.WRITE_STALL, StoreException::code)
        .withMessage(
            "Unflushed data has reached the limit of 1000 bytes, and the flush has not caught up."
                + " Try again later.")
        .satisfies(
            e ->
                assertThat(e.context())
                    .containsExactly(
                        entry("actual", 1_201L),
                        entry("limit", 1_000L),
                        entry("retryAfterMs", MOMENT.toMillis())));
    assertThat(asked).as("asks again").hasValue(2);
    assertThat(manager.transactions.activeTransactions()).isZero();
    assertThat(manager.value("k")).hasSize(1_000);

    manager.store.flush();
    assertThat(commitHere("k", "3")).isEqualTo(committed(2));
  }

  @Test
  void stalledCommit_continuesAfterAFlush() throws Exception {
    start(ControlledManager.in(directory).with(TIGHT));
    commitHere("k", "x".repeat(1_000));
    FutureTask<CommitResult> commit = new FutureTask<>(() -> commitHere("k", "2"));
    Thread thread = Thread.ofPlatform().start(commit);
    await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);

    manager.store.flush();

    assertThat(commit.get()).isEqualTo(committed(2));
  }

  @Test
  void stalledCommit_interrupted_isRefused() throws Exception {
    start(ControlledManager.in(directory).with(TIGHT));
    commitHere("k", "x".repeat(1_000));
    FutureTask<Boolean> commit =
        new FutureTask<>(
            () -> {
              assertRefused(ErrorCode.SHUTTING_DOWN, () -> commitHere("k", "2"));
              return Thread.interrupted();
            });
    Thread thread = Thread.ofPlatform().start(commit);
    await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);

    thread.interrupt();

    assertThat(commit.get()).isTrue();
    assertThat(manager.store.visible()).isEqualTo(new Revision(1));
  }

  @Test
  void stalledCommit_failsWhenTheStoreBecomesReadOnly() throws Exception {
    start(ControlledManager.in(directory).with(TIGHT));
    commitHere("k", "x".repeat(1_000));
    FutureTask<CommitResult> waiting = new FutureTask<>(() -> commitHere("k", "2"));
    Thread thread = Thread.ofPlatform().start(waiting);
    await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);

    manager.store.commits().becomeReadOnly("The test says so.", new IllegalStateException());

    // Nobody will flush any more, so waiting for room is vain, and "stalled" would be wrong.
    assertThat(failure(waiting))
        .returns(ErrorCode.STORE_UNAVAILABLE, StoreException::code)
        .hasMessage("The store is read-only. The test says so.");
    assertReadOnly("The test says so.");
  }

  // Large commits.

  private static final String LARGE = "v".repeat((int) LargeCommitLimiter.MIN_BYTES);

  @Test
  void largeCommits_runOneAtATime_andSmallCommitsOvertakeThem() throws Exception {
    start(Durability.SYNC_ON_COMMIT);
    ControlledLogs.Hold hold = manager.log.holdNextWrite();
    FutureTask<CommitResult> first = commit("a", LARGE);
    hold.awaitEntered();
    FutureTask<CommitResult> second = commitWhenItsTurnCame("b");
    FutureTask<CommitResult> small = commit("c", "v");
    manager.awaitOrdered(2);

    hold.release();

    assertThat(first.get()).isEqualTo(committed(1));
    assertThat(small.get()).isEqualTo(committed(2));
    assertThat(second.get()).isEqualTo(committed(3));
    assertThat(manager.log.written()).containsExactly(List.of(1L), List.of(2L), List.of(3L));
  }

  /** Commits a large put; returns when it waits for its turn. */
  private FutureTask<CommitResult> commitWhenItsTurnCame(String key) {
    FutureTask<CommitResult> task = new FutureTask<>(() -> commitHere(key, LARGE));
    Thread thread = Thread.ofPlatform().start(task);
    await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
    return task;
  }

  @Test
  void largeCommit_afterAFailedLogWrite_isRefused() throws Exception {
    start(Durability.SYNC_ON_COMMIT);
    ControlledLogs.Hold hold = manager.log.holdNextWrite();
    manager.log.failWrites();
    FutureTask<CommitResult> first = commit("a", LARGE);
    hold.awaitEntered();
    FutureTask<CommitResult> second = commitWhenItsTurnCame("b");

    hold.release();

    assertUnknown(failure(first));
    assertThat(failure(second).code()).isEqualTo(ErrorCode.STORE_UNAVAILABLE);
  }

  @Test
  void largeCommit_thatConflicts_doesNotBlockTheNextLargeCommit() {
    start(Durability.SYNC_ON_COMMIT);
    try (Transaction loser = manager.begin(SERIALIZABLE)) {
      loser.get(Key.of("read"));
      loser.put(Key.of("a"), Value.of(LARGE));
      manager.put("read", "changed");

      assertThat(loser.commit()).isInstanceOf(CommitResult.Conflicted.class);
    }

    assertThat(commitHere("b", LARGE)).isEqualTo(committed(2));
  }

  @Test
  void largeCommit_thatWaitsTooLong_failsWithWriteStall() throws Exception {
    start(
        ControlledManager.in(directory, state)
            .on(logs)
            .with(Durability.SYNC_ON_COMMIT)
            .with(ControlledManager.settings(Duration.ofSeconds(1), MINUTE, MINUTE)));
    ControlledLogs.Hold hold = manager.log.holdNextWrite();
    FutureTask<CommitResult> first = commit("a", LARGE);
    hold.awaitEntered();

    assertRefused(ErrorCode.WRITE_STALL, () -> commitHere("b", LARGE));

    hold.release();
    assertThat(first.get()).isEqualTo(committed(1));
    assertThat(commitHere("c", LARGE)).isEqualTo(committed(2));
  }

  @ParameterizedTest
  @EnumSource
  void largeCommits_inABulkLoad_succeed(Durability durability) throws Exception {
    start(durability);
    AdaptiveBatchWriter load = manager.transactions.bulkWriter(0, null, null, _ -> {});
    for (int i = 0; i < 20; i++) {
      load.put(Key.of("k" + i), Value.of(LARGE));
    }
    load.finish();

    assertThat(manager.value("k19")).isEqualTo(LARGE);
  }

  // Closing.

  @Test
  void close_finishesOrderedCommits_andRefusesNewCommits() throws Exception {
    start(Durability.SYNC_ON_COMMIT);
    ControlledLogs.Hold hold = manager.log.holdNextWrite();
    List<FutureTask<CommitResult>> commits = new ArrayList<>();
    commits.add(commit("k1", "v"));
    hold.awaitEntered();
    commits.add(commit("k2", "v"));
    commits.add(commit("k3", "v"));
    manager.awaitOrdered(3);
    Transaction late = manager.begin(SERIALIZABLE);
    late.put(Key.of("late"), Value.of("v"));
    Thread closing = Thread.ofPlatform().start(manager::close);
    await().until(() -> closing.getState() == Thread.State.WAITING); // for the log

    assertRefused(ErrorCode.SHUTTING_DOWN, late::commit);
    assertRefused(
        ErrorCode.SHUTTING_DOWN,
        () -> {
          AdaptiveBatchWriter blind = manager.transactions.bulkWriter(0, null, null, _ -> {});
          blind.put(Key.of("late"), Value.of("v"));
          blind.finish();
        });
    hold.release();
    closing.join();

    for (FutureTask<CommitResult> commit : commits) {
      assertThat(commit.get()).isInstanceOf(CommitResult.Committed.class);
    }
    assertRefused(ErrorCode.SHUTTING_DOWN, () -> manager.begin(SERIALIZABLE));
    start(Durability.SYNC_ON_COMMIT);
    assertThat(manager.value("k3")).isEqualTo("v");
    assertThat(manager.value("late")).isNull();
  }

  @ParameterizedTest
  @EnumSource
  void close_isIdempotent(Durability durability) {
    start(durability);
    commitHere("k", "1");
    manager.close();
    manager.close();

    assertRefused(ErrorCode.SHUTTING_DOWN, () -> manager.put("k", "2"));
    assertRefused(ErrorCode.SHUTTING_DOWN, () -> manager.value("k"));
  }

  @ParameterizedTest
  @EnumSource
  void close_ofAnInterruptedThread(Durability durability) throws Exception {
    start(durability);
    commitHere("k", "1");

    FutureTask<Boolean> interrupted =
        run(
            () -> {
              Thread.currentThread().interrupt();
              manager.close();
              return Thread.interrupted();
            });

    assertThat(interrupted.get()).isTrue();
    assertRefused(ErrorCode.SHUTTING_DOWN, () -> manager.value("k"));
    logs.powerFailure();
    start(durability);
    assertThat(manager.value("k")).isEqualTo("1");
  }
}
