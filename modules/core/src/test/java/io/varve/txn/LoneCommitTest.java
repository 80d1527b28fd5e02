package io.varve.txn;

import static io.varve.txn.ControlledManager.SERIALIZABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;
import static org.awaitility.Awaitility.await;

import io.varve.commit.CommitPipeline;
import io.varve.log.file.LogFile;
import io.varve.log.segment.ControlledLogs;
import io.varve.model.Durability;
import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.StoreException;
import io.varve.model.Value;
import io.varve.model.status.StoreState;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commits with a stand-in, which write and sync the log themselves when they are alone. */
@Timeout(60)
@SuppressWarnings("NullAway.Init") // open() sets the manager
@Tag("race")
final class LoneCommitTest {
  @TempDir private Path directory;
  private ControlledManager manager;
  private final AtomicInteger standInCalls = new AtomicInteger();

  @BeforeEach
  void open() {
    manager = ControlledManager.in(directory).with(Durability.SYNC_ON_COMMIT).start();
  }

  @AfterEach
  void close() {
    manager.close();
  }

  private Revision put(String key, String value) {
    return put(key, value, standInCalls::incrementAndGet);
  }

  private Revision put(String key, String value, Runnable standIn) {
    return manager
        .transactions
        .execute(
            SERIALIZABLE,
            view -> {
              view.put(Key.of(key), Value.of(value));
              return true;
            },
            new TestRequester<>(_ -> List.of(), standIn))
        .revision();
  }

  private static <T> Future<T> run(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Thread.ofVirtual().start(task);
    return task;
  }

  private void passCommitTimeout() {
    for (int i = 0; i <= CommitPipeline.ROUNDS_TO_WAIT; i++) {
      manager.store.commits().endRound();
    }
  }

  private static void assertUnknown(Future<?> commit) {
    assertThatThrownBy(commit::get)
        .cause()
        .isInstanceOfSatisfying(
            StoreException.class,
            e -> assertThat(e.context()).containsExactly(entry("outcome", "unknown")));
  }

  private void assertLastWrittenByTheLog() {
    assertThat(manager.log.lastWriter()).extracting(Thread::getName).isEqualTo("varve-log");
  }

  @Test
  void loneCommit_isSyncedByItsOwnThread_evenIfThatIsInterrupted() {
    Thread.currentThread().interrupt();
    try {
      assertThat(put("a", "1")).isEqualTo(manager.store.durable());
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }

    assertThat(manager.log.lastWriter()).isSameAs(Thread.currentThread());
    assertThat(put("b", "2")).isEqualTo(new Revision(2));
    assertThat(standInCalls).hasValue(0);
  }

  /** An interrupt would close the file in a long write, or in the switch to another segment. */
  @Test
  void commit_thatIsLongOrBeginsASegment_isWrittenByTheLog() {
    String half = "v".repeat(LogFile.MAX_UNINTERRUPTIBLE_BYTES / 2);
    put("a", half);
    assertThat(manager.log.lastWriter()).isSameAs(Thread.currentThread());

    put("b", half);
    assertLastWrittenByTheLog();

    put("c", half + half);
    assertLastWrittenByTheLog();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void followers_areOrderedMeanwhile_andWrittenAsOneGroupByTheLog(boolean inSync) throws Exception {
    ControlledLogs.Hold hold = inSync ? manager.log.holdNextSync() : manager.log.holdNextWrite();
    List<Future<Revision>> commits = new ArrayList<>(List.of(run(() -> put("first", "v"))));
    hold.awaitEntered();
    for (String key : List.of("a", "b", "c")) {
      commits.add(run(() -> put(key, "v")));
    }
    manager.awaitOrdered(4); // so the commit lock is free
    assertThat(manager.value("first")).isNull();

    hold.release();

    for (Future<Revision> commit : commits) {
      assertThat(commit.get()).isLessThanOrEqualTo(manager.store.durable());
    }
    assertThat(manager.log.written()).containsExactly(List.of(1L), List.of(2L, 3L, 4L));
    assertLastWrittenByTheLog();
    put("after a group", "v");
    assertLastWrittenByTheLog();
    await()
        .until(
            () -> {
              put("alone again", "v");
              return Thread.currentThread().equals(manager.log.lastWriter());
            });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void diskThatHangs_isReportedByTheStandIn(boolean inSync) throws Exception {
    put("a", "before");
    ControlledLogs.Hold disk = inSync ? manager.log.holdNextSync() : manager.log.holdNextWrite();
    ControlledLogs.Hold standIn = new ControlledLogs.Hold();
    Future<Revision> stuck = run(() -> put("a", "late", standIn::pass));
    disk.awaitEntered();
    Future<Revision> follower = run(() -> put("b", "late"));
    manager.awaitOrdered(3);

    passCommitTimeout();

    standIn.awaitEntered();
    assertUnknown(follower);
    assertThat(standInCalls).as("a follower reports for itself").hasValue(0);
    assertThat(manager.value("a")).isEqualTo("before");
    assertThat(manager.transactions.isStuck()).isTrue();

    disk.release();
    assertThat(put("c", "after")).isEqualTo(new Revision(4));
    assertThat(manager.value("a")).isEqualTo("late");
    assertThat(stuck).as("waits for its stand-in").isNotDone();
    standIn.release();
    assertUnknown(stuck);
  }

  @Test
  void syncThatFails_isNotRepeated_andFailsTheFollowers() throws Exception {
    ControlledLogs.Hold hold = manager.log.holdNextSync();
    Future<Revision> commit = run(() -> put("a", "lost"));
    hold.awaitEntered();
    Future<Revision> follower = run(() -> put("b", "lost"));
    manager.awaitOrdered(2);

    manager.log.failSyncs();
    hold.release();

    assertUnknown(commit);
    assertUnknown(follower);
    assertThat(manager.log.written()).containsExactly(List.of(1L));
    assertThat(manager.store.durable()).isEqualTo(Revision.ZERO);
    assertThat(manager.store.status().state()).isEqualTo(StoreState.READ_ONLY);
    assertThat(standInCalls).hasValue(0);
  }

  @Test
  void abandon_runsTheStandIn_andWaitsForTheWrite() throws Exception {
    ControlledLogs.Hold hold = manager.log.holdNextWrite();
    Future<Revision> commit = run(() -> put("a", "v"));
    hold.awaitEntered();

    Future<Boolean> abandoned =
        run(
            () -> {
              manager.transactions.abandon("The test has ended it.");
              return true;
            });

    await().until(() -> standInCalls.get() == 1);
    assertThat(abandoned).isNotDone();
    hold.release();
    assertUnknown(commit);
    assertThat(abandoned.get()).isTrue();
  }
}
