package io.varve.spring;

import io.varve.client.VarveClient;
import io.varve.client.VarveException;
import io.varve.client.lock.HeldLock;
import io.varve.client.lock.VarveLock;
import java.time.Duration;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;

/**
 * A ShedLock provider that backs each {@code @SchedulerLock} with a {@link VarveLock}. The server's
 * clock decides when a lock expires, so expiry does not depend on synchronized clocks among the
 * application's hosts. Thread-safe.
 *
 * <p>As ShedLock specifies, a lock expires after {@code lockAtMostFor} even if the scheduled job is
 * still running.
 */
public final class VarveLockProvider implements ExtensibleLockProvider {

  private static final Duration SHORTEST_LEASE = Duration.ofSeconds(1);
  private static final Duration SHORTEST_DELAY = Duration.ofMillis(1);

  private final VarveClient client;
  private final String prefix;

  /**
   * Creates a provider. The constructor sends no request.
   *
   * @param prefix the text that is prepended to the name of each lock, such as {@code locks/}
   */
  public VarveLockProvider(VarveClient client, String prefix) {
    this.client = client;
    this.prefix = prefix;
  }

  /**
   * Acquires the lock if it is free, and otherwise returns an empty result without waiting.
   *
   * @throws LockException if the server refuses the request, or cannot be reached
   * @throws IllegalArgumentException if {@code lockAtMostFor} is longer than 365 days
   */
  @Override
  public Optional<SimpleLock> lock(LockConfiguration configuration) {
    Duration lease = atLeast(SHORTEST_LEASE, configuration.getLockAtMostFor());
    try {
      return client
          .lock(prefix + configuration.getName())
          .lease(lease)
          .tryAcquire()
          .flatMap(held -> begin(held, configuration));
    } catch (VarveException e) {
      throw failure(configuration, e);
    }
  }

  private Optional<SimpleLock> begin(HeldLock held, LockConfiguration configuration) {
    try {
      return limit(held, configuration);
    } catch (VarveException e) {
      held.close(); // the job does not run here, so another host may run it
      throw e;
    }
  }

  private Optional<SimpleLock> limit(HeldLock held, LockConfiguration configuration) {
    return held.expireAfter(atLeast(SHORTEST_DELAY, configuration.getLockAtMostFor()))
        ? Optional.of(new JobLock(held, configuration))
        : Optional.empty();
  }

  private static Duration atLeast(Duration shortest, Duration duration) {
    return duration.compareTo(shortest) < 0 ? shortest : duration;
  }

  private LockException failure(LockConfiguration configuration, VarveException cause) {
    return new LockException(
        "Cannot acquire the lock " + prefix + configuration.getName() + ". " + cause.problem(),
        cause);
  }

  private final class JobLock extends AbstractSimpleLock {
    private final HeldLock held;

    JobLock(HeldLock held, LockConfiguration configuration) {
      super(configuration);
      this.held = held;
    }

    @Override
    protected void doUnlock() {
      Duration rest =
          Duration.between(ClockProvider.now(), lockConfiguration.getLockAtLeastUntil());
      if (rest.compareTo(SHORTEST_DELAY) < 0) {
        held.close();
      } else {
        held.releaseAfter(rest);
      }
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
      try {
        return limit(held, extended);
      } catch (VarveException e) {
        throw failure(extended, e);
      }
    }
  }
}
