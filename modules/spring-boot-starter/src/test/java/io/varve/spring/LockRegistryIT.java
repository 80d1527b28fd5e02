package io.varve.spring;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.client.VarveClient;
import io.varve.client.lock.HeldLock;
import io.varve.client.lock.VarveLock;
import io.varve.spring.VarveLockRegistry.FencedLock;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.leader.event.DefaultLeaderEventPublisher;
import org.springframework.integration.leader.event.OnFailedToAcquireMutexEvent;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/** Spring Integration's locks against a real server. */
@SuppressWarnings("LockNotBeforeTry") // the order of lock and unlock is what is tested
@ExtendWith(SharedServer.Resolver.class)
final class LockRegistryIT {
  private final VarveClient client;

  LockRegistryIT(SharedServer server) {
    client = server.client();
  }

  private VarveLockRegistry registry() {
    return new VarveLockRegistry(client, "locks/", VarveLock.DEFAULT_LEASE);
  }

  @Test
  void lock_isReentrant_andBelongsToOneThread() throws Exception {
    VarveLockRegistry locks = registry();
    FencedLock lock = locks.obtain("reentrant");
    FencedLock elsewhere = registry().obtain("reentrant");
    lock.lock();
    long token = lock.held().token();
    assertThat(locks.obtain("reentrant").tryLock()).isTrue();
    lock.unlock();

    assertThat(elsewhere.tryLock(10, MILLISECONDS)).isFalse();
    assertThat(CompletableFuture.supplyAsync(lock::tryLock).get()).isFalse();
    assertThatThrownBy(CompletableFuture.runAsync(lock::unlock)::get)
        .hasCauseInstanceOf(IllegalMonitorStateException.class);

    lock.unlock();
    assertThat(elsewhere.tryLock()).isTrue();
    assertThat(elsewhere.held().token()).isGreaterThan(token);
    elsewhere.unlock();
  }

  @Test
  void interrupt_endsOnlyTheInterruptibleCalls() {
    FencedLock lock = registry().obtain("interrupted");
    Thread.currentThread().interrupt();
    assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
    Thread.currentThread().interrupt();
    lock.lock();
    lock.unlock();
    assertThat(Thread.interrupted()).isTrue();
    assertThat(client.lock("locks/interrupted").holder()).isEmpty();
  }

  @Test
  void loss_isReportedOnce_andTheLockCanBeTakenAgain() {
    FencedLock lock = new VarveLockRegistry(client, "locks/", Duration.ofSeconds(5)).obtain("lost");
    lock.lock();
    HeldLock first = lock.held();
    assertThat(client.lock("locks/lost").revoke(lock.held().token())).isTrue();
    await().atMost(ServerProcess.PATIENCE).until(() -> !first.isHeld());
    assertThat(lock.tryLock()).isFalse();

    assertThat(lock.tryLock()).isTrue();
    assertThat(lock.held().token()).isGreaterThan(first.token());
    assertThat(client.lock("locks/lost").revoke(lock.held().token())).isTrue();
    assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
  }

  /** At each heartbeat, the leader locks again and unlocks. That must not release the lock. */
  @Test
  void leaderInitiator_keepsOneLeader_untilItStops() {
    AtomicInteger failures = new AtomicInteger();
    LockRegistryLeaderInitiator first = candidate(_ -> {});
    await().atMost(ServerProcess.PATIENCE).until(() -> first.getContext().isLeader());
    var holder = client.lock("locks/role").holder();
    LockRegistryLeaderInitiator second =
        candidate(
            event -> failures.addAndGet(event instanceof OnFailedToAcquireMutexEvent ? 1 : 0));
    try {
      await()
          .atMost(ServerProcess.PATIENCE)
          .failFast(() -> second.getContext().isLeader())
          .until(() -> failures.get() >= 10);
      assertThat(client.lock("locks/role").holder()).isPresent().isEqualTo(holder);
      first.stop();
      await().atMost(ServerProcess.PATIENCE).until(() -> second.getContext().isLeader());
    } finally {
      first.destroy();
      second.destroy();
    }
  }

  private LockRegistryLeaderInitiator candidate(ApplicationEventPublisher events) {
    var initiator = new LockRegistryLeaderInitiator(registry(), new DefaultCandidate("id", "role"));
    initiator.setHeartBeatMillis(20);
    initiator.setPublishFailedEvents(true);
    initiator.setLeaderEventPublisher(new DefaultLeaderEventPublisher(events));
    initiator.start();
    return initiator;
  }
}
