package io.varve.txn.interactive;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.model.Key;
import io.varve.txn.interactive.KeyTurns.Turn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests for {@link KeyTurns}. */
@Timeout(60)
final class KeyTurnsTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Key KEY = Key.of("hot");

  private KeyTurns turns = new KeyTurns(10, HOUR);

  private Turn take(String owner) throws InterruptedException {
    return requireNonNull(turns.await(owner, KEY, HOUR));
  }

  /** Returns once another thread waits for a turn. */
  private Future<Turn> enqueue(String owner) {
    FutureTask<Turn> task = new FutureTask<>(() -> take(owner));
    Thread thread = Thread.ofVirtual().start(task);
    await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
    return task;
  }

  @Test
  void turns_passInOrderOfArrival() throws Exception {
    Turn first = take("a");
    Future<Turn> second = enqueue("b");
    Future<Turn> third = enqueue("a");
    requireNonNull(turns.await("a", Key.of("other"), HOUR)).release();

    first.release();
    Turn held = second.get();
    assertThat(third).isNotDone();
    held.release();
    third.get().release();
    assertThat(turns.size()).isZero();
  }

  @Test
  void deadHolder_isEvicted_andItsLateReleaseChangesNothing() throws Exception {
    turns = new KeyTurns(10, Duration.ofMillis(20));
    Turn dead = take("a");
    Turn next = take("b");
    dead.release();
    assertThat(turns.size()).isOne();
    next.release();
    assertThat(turns.size()).isZero();
  }

  @Test
  void waiter_thatTimesOutOrIsInterrupted_leavesTheQueue() throws Exception {
    Turn holder = take("a");
    assertThat(turns.await("b", KEY, Duration.ofMillis(1))).isNull();
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> take("b")).isInstanceOf(InterruptedException.class);
    holder.release();
    assertThat(turns.size()).isZero();
  }

  @Test
  void waiters_areLimited_andOneCallerLeavesRoomForOthers() throws Exception {
    Turn holder = take("a");
    List<Future<Turn>> waiters = new ArrayList<>();
    for (int i = 0; i < 9; i++) {
      waiters.add(enqueue("a"));
    }
    assertThat(turns.await("a", KEY, HOUR)).isNull();
    waiters.add(enqueue("b"));
    assertThat(turns.await("c", KEY, HOUR)).isNull();

    holder.release();
    for (Future<Turn> waiter : waiters) {
      waiter.get().release();
    }
    take("a").release();
  }

  @Test
  void timeout_shrinksWhileHoldersAreDead_andGrowsWithSlowWork() {
    var timeout = new TurnTimeout(256);
    long waited = 0;
    for (int dead = 0; dead < 32; dead++) {
      waited += timeout.nanos();
      timeout.noteEvicted();
    }
    assertThat(waited).isEqualTo(256 + 128 + 64 + 32 + 16 + 27 * 8);

    assertThat(List.of(1L, 400L, 2_000L, 30_000L))
        .map(
            held -> {
              timeout.noteReleased(held);
              return timeout.nanos();
            })
        .containsExactly(256L, 800L, 2_048L, 256L);
  }
}
