package io.varve.health;

import io.varve.model.Key;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.storage.StorageService;
import io.varve.store.MvccTransactionManager;
import io.varve.store.StoreManager;
import io.varve.txn.ReadPoint;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/**
 * Reports whether the store can be read. A store that refuses writes is still up, because
 * restarting it or taking it out of service would only stop the reads as well.
 *
 * <p>If the disk hangs, the read blocks a single thread, however often the indicator is called.
 */
public final class StorageHealthIndicator implements HealthIndicator {
  private static final Key PROBE = Key.of("health");

  private final StoreManager sessions;
  private final MvccTransactionManager transactions;
  private final StorageService storage;
  private final Duration timeout;
  private final AtomicReference<@Nullable FutureTask<@Nullable StoreException>> probe =
      new AtomicReference<>();

  /**
   * Creates an indicator for the store in use.
   *
   * @param timeout how long a read may take
   */
  public StorageHealthIndicator(
      StoreManager sessions,
      MvccTransactionManager transactions,
      StorageService storage,
      Duration timeout) {
    this.sessions = sessions;
    this.transactions = transactions;
    this.storage = storage;
    this.timeout = timeout;
  }

  @Override
  public Health health() {
    try {
      StoreException failure = currentProbe().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
      return failure == null
          ? withState(Health.up()).build()
          : withState(Health.down()).withDetail("code", failure.code().name()).build();
    } catch (TimeoutException _) {
      return Health.down()
          .withDetail("state", sessions.state().name())
          .withDetail("reason", "A read takes longer than " + timeout + ". Check the disk.")
          .build();
    } catch (ExecutionException e) {
      return Health.down(e).build();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Health.unknown().build();
    }
  }

  /** Returns the probe that is in progress, or starts a new probe. */
  private FutureTask<@Nullable StoreException> currentProbe() {
    FutureTask<@Nullable StoreException> running = probe.get();
    if (running != null && !running.isDone()) {
      return running;
    }
    FutureTask<@Nullable StoreException> next = new FutureTask<>(this::read);
    if (!probe.compareAndSet(running, next)) {
      return currentProbe();
    }
    // A platform thread: a native call that hangs would hold the carrier of a virtual one.
    Thread.ofPlatform().name("varve-health").daemon().start(next);
    return next;
  }

  private @Nullable StoreException read() {
    try {
      var _ = transactions.read(ReadPoint.LATEST, view -> view.get(PROBE) != null);
      var _ = storage.stats();
      return null;
    } catch (StoreException e) {
      // A corrupt block must not take all other keys out of service.
      return e.code() == ErrorCode.STORAGE_CORRUPTED ? null : e;
    }
  }

  private Health.Builder withState(Health.Builder health) {
    health.withDetail("state", sessions.state().name());
    String reason = sessions.stateReason();
    return reason.isEmpty() ? health : health.withDetail("reason", reason);
  }
}
