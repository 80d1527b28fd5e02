package io.varve.cluster.corrections;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitToRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Ratis evicts the cache of its log with our {@link AwaitToRun}. */
@Timeout(60)
final class AwaitToRunTest {
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  @Test
  void close_doesNotWaitForTheTask_andTheThreadEndsAfterTheTask() throws InterruptedException {
    var running = new CompletableFuture<Thread>();
    var mayEnd = new CompletableFuture<Boolean>();
    Runnable task =
        () -> {
          running.complete(Thread.currentThread());
          var _ = mayEnd.join();
        };
    AwaitToRun runner = new AwaitToRun("test", task).start();
    runner.signal();
    Thread thread = running.join();

    try {
      assertThat(CompletableFuture.runAsync(runner::close)).succeedsWithin(PATIENCE);
    } finally {
      mayEnd.complete(true);
    }

    assertThat(thread.join(PATIENCE)).isTrue();
  }

  @Test
  void taskThatHasFailed_runsAgainAfterTheNextSignal() throws InterruptedException {
    var runs = new Semaphore(0);
    Runnable task =
        () -> {
          runs.release();
          throw new IllegalStateException("The test lets the task fail.");
        };

    try (AwaitToRun runner = new AwaitToRun("test", task).start()) {
      for (int i = 0; i < 2; i++) {
        runner.signal();
        assertThat(runs.tryAcquire(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
      }
    }
  }
}
