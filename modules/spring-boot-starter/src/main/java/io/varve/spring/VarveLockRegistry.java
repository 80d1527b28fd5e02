package io.varve.spring;

import io.varve.client.VarveClient;
import io.varve.client.VarveException;
import io.varve.client.lock.HeldLock;
import io.varve.client.lock.VarveLock;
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
 * A Spring Integration lock registry that backs each lock with a {@link VarveLock}. The registry
 * keeps state only for locks that are currently held, so unused locks need no cleanup. Thread-safe.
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
   * Creates a registry. The constructor sends no request.
   *
   * @param prefix the text that is prepended to the name of each lock, such as {@code locks/}
   * @param lease how long a lock stays taken after its holder has crashed; at least 1 second
   */
  public VarveLockRegistry(VarveClient client, String prefix, Duration lease) {
    this.client = client;
    this.prefix = prefix;
    this.lease = lease;
  }

  /**
   * Returns the lock for {@code lockKey}, without acquiring it. The name of the lock is the
   * registry's prefix, followed by {@code lockKey.toString()}.
   */
  @Override
  public FencedLock obtain(Object lockKey) {
    return new FencedLock(client.lock(prefix + lockKey).lease(lease));
  }

  /**
   * A reentrant lock that only one thread in one process can hold at a time. The methods that
   * acquire the lock throw {@link CannotAcquireLockException} if the server refuses the request, or
   * cannot be reached.
   *
   * <p>The lock is lost if its lease cannot be renewed. The holder's next attempt to lock or unlock
   * reports the loss once, and resets the thread's hold count to zero. To report the loss, {@code
   * tryLock} returns false, and the other methods throw {@link ConcurrentModificationException},
   * which {@code JdbcLockRegistry} also throws from {@code unlock}.
   */
  public final class FencedLock implements Lock {
    private final VarveLock lock;

    private FencedLock(VarveLock lock) {
      this.lock = lock;
    }

    /**
     * Returns the {@link HeldLock} of the current thread, which provides the fencing token. Do not
     * close the returned object; call {@link #unlock} instead.
     *
     * @throws IllegalMonitorStateException if the current thread does not hold the lock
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

    /**
     * Sets the hold count, and releases the lock if the count is 0 or the lock is lost. Returns
     * false if the lock is lost.
     */
    private boolean setCount(HeldLock held, long count) {
      boolean isHeld = held.isHeld();
      if (isHeld && count > 0) {
        holds.put(owner(), new Hold(held, count));
        return true;
      }
      holds.remove(owner());
      return held.release() && isHeld;
    }

    /**
     * Always throws {@link UnsupportedOperationException}, because this lock does not support
     * conditions.
     */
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
          ("The lock %s was lost, and another holder may have run meanwhile. Fence the writes that"
                  + " it protects, or lengthen its lease of %s ms.")
              .formatted(lock.name(), lease.toMillis()));
    }

    private static void requireNotInterrupted() throws InterruptedException {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
    }
  }
}
