package io.varve.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Tests for {@link CheckpointConfiguration}. */
@Timeout(60)
final class CheckpointConfigurationTest {
  @Test
  void stop_interruptsARunningCheckpointAndWaitsForIt() throws Exception {
    ThreadPoolTaskScheduler scheduler = new CheckpointConfiguration().checkpointScheduler();
    scheduler.initialize();
    CountDownLatch begun = new CountDownLatch(1);
    Semaphore mayEnd = new Semaphore(0);
    Future<Boolean> wasInterrupted =
        scheduler.submit(
            () -> {
              begun.countDown();
              mayEnd.acquireUninterruptibly();
              return Thread.interrupted();
            });
    begun.await();

    Thread stop = Thread.ofPlatform().start(scheduler::destroy);
    try {
      await().until(() -> stop.getState() == Thread.State.TIMED_WAITING);
    } finally {
      mayEnd.release();
    }
    stop.join();
    assertThat(wasInterrupted.get()).isTrue();
  }
}
