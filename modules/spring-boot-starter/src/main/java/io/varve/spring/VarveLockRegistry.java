package io.varve.spring;

import io.varve.client.HeldLock;
import io.varve.client.VarveClient;
import io.varve.client.VarveException;
import io.varve.client.VarveLock;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Provides Spring Integration's locks, each backed by a {@link VarveLock}. It keeps nothing for a
 * lock that is not held. Thread-safe.
 */
@SuppressWarnings("rawtypes") // LockRegistry has no type parameter in Spring Integration 6
public final class VarveLockRegistry implements LockRegistry {
  private final VarveClient client;
  private final String prefix;
  private final Duration lease;
  private final Map<Owner, Hold> holds = new ConcurrentHashMap<>();

  private record Owner(String lockName, Thread thread) {}

  private record Hold(HeldLock lock, long count) {}

  private interface Acquisition<E extends Exception> {
    Optional<HeldLock> run() throws E;
  }

  /**
   * Creates a registry, and sends no request.
   *
   * @param prefix precedes the name of each lock
   * @param lease how long a lock outlives a holder that has crashed; at least 1 s
   */
  public VarveLockRegistry(VarveClient client, String prefix, Duration lease) {
    this.client = client;
    this.prefix = prefix;
    this.lease = lease;
  }

  /** Returns the lock that is named by the prefix and the {@code toString()} of the key. */
  @Override
  public FencedLock obtain(Object lockKey) {
    return new FencedLock(client.lock(prefix + lockKey).lease(lease));
  }

  /**
   * A reentrant lock that one thread of one process holds at a time. Acquiring it throws {@link
   * CannotAcquireLockException} if the server refuses, or cannot be reached.
   *
   * <p>A lock is lost if its lease cannot be renewed. The holder's next call reports that once, and
   * ends all its holds: {@code tryLock} returns false, and the other methods throw {@link
   * ConcurrentModificationException}, as {@code unlock} of {@code JdbcLockRegistry} does.
   */
  public final class FencedLock implements Lock {
    private final VarveLock lock;

    private FencedLock(VarveLock lock) {
      this.lock = lock;
    }

    /**
     * Returns the acquisition of this thread, which has the fencing token. Do not close it.
     *
     * @throws IllegalMonitorStateException if this thread does not hold the lock
     */
    public HeldLock held() {
      return hold().lock();
    }

    @Override
    public void lock() {
      boolean wasInterrupted = false;
      try {
        while (true) {
          try {
            lockInterruptibly();
            return;
          } catch (InterruptedException e) {
            wasInterrupted = true;
          }
        }
      } finally {
        if (wasInterrupted) {
          Thread.currentThread().interrupt();
        }
      }
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
      requireNotInterrupted();
      if (!enter(() -> Optional.of(lock.acquire()))) {
        throw lost();
      }
    }

    @Override
    public boolean tryLock() {
      return enter(lock::tryAcquire);
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
      requireNotInterrupted();
      return enter(() -> lock.tryAcquire(Duration.ofNanos(unit.toNanos(time))));
    }

    private <E extends Exception> boolean enter(Acquisition<E> acquisition) throws E {
      Hold hold = holds.get(owner());
      if (hold != null) {
        return setCount(hold.lock(), hold.count() + 1);
      }
      try {
        Optional<HeldLock> acquired = acquisition.run();
        acquired.ifPresent(held -> holds.put(owner(), new Hold(held, 1)));
        return acquired.isPresent();
      } catch (VarveException e) {
        throw new CannotAcquireLockException(
            "Cannot acquire the lock " + lock.name() + ". " + e.problem(), e);
      }
    }

    @Override
    public void unlock() {
      Hold hold = hold();
      if (!setCount(hold.lock(), hold.count() - 1)) {
        throw lost();
      }
    }

    /** Releases the lock at a count of 0, or if it is lost. Returns false if it is lost. */
    private boolean setCount(HeldLock held, long count) {
      boolean isHeld = held.isHeld();
      if (isHeld && count > 0) {
        holds.put(owner(), new Hold(held, count));
        return true;
      }
      holds.remove(owner());
      return held.release() && isHeld;
    }

    /** Throws {@link UnsupportedOperationException}. */
    @Override
    public Condition newCondition() {
      throw new UnsupportedOperationException("A Varve lock has no conditions. Watch a key.");
    }

    private Owner owner() {
      return new Owner(lock.name(), Thread.currentThread());
    }

    private Hold hold() {
      Hold hold = holds.get(owner());
      if (hold == null) {
        throw new IllegalMonitorStateException(
            "This thread does not hold the lock " + lock.name() + ", or has lost it.");
      }
      return hold;
    }

    private ConcurrentModificationException lost() {
      return new ConcurrentModificationException(
          "The lock "
              + lock.name()
              + " was lost, and another holder may have run meanwhile. Fence the writes that it"
              + " protects, or lengthen its lease of "
              + lease.toMillis()
              + " ms.");
    }

    private static void requireNotInterrupted() throws InterruptedException {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
    }
  }
}
