package io.varve.log.segment;

import io.varve.log.LogIdentity;
import io.varve.log.file.LogDirectory;
import io.varve.log.file.LogFiles;
import io.varve.log.file.MemoryLogs;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Logs whose writes a test can hold up or let fail; notes what was written. Only records that are
 * appended count as writes, and not what a log does to its files beside that.
 */
@NullMarked
public final class ControlledLogs implements LogDirectory {
  /** Holds one call up: it enters, and stays inside until it is released. */
  public static final class Hold {
    private final CountDownLatch entered = new CountDownLatch(1);
    private final CountDownLatch released = new CountDownLatch(1);

    /** Returns once the call is inside. */
    public void awaitEntered() throws InterruptedException {
      entered.await();
    }

    /** Lets the call go on. */
    public void release() {
      released.countDown();
    }

    /** Enters, and returns when it is released. */
    public void pass() {
      entered.countDown();
      try {
        released.await();
      } catch (InterruptedException e) {
        throw new AssertionError("a held call was interrupted", e);
      }
    }
  }

  private static final int MANY = 1_000_000;

  private final LogDirectory logs;
  private final Semaphore gate = new Semaphore(MANY);
  private final Semaphore arrived = new Semaphore(0);
  private final AtomicReference<@Nullable Hold> hold = new AtomicReference<>();
  private final AtomicReference<@Nullable Hold> syncHold = new AtomicReference<>();
  private final List<List<Long>> written = new CopyOnWriteArrayList<>();
  private volatile @Nullable Thread lastWriter;
  private volatile boolean writesFail;
  private volatile boolean syncsFail;

  /** Logs in the heap; nothing is held or fails at first. */
  public ControlledLogs() {
    this(new MemoryLogs(1));
  }

  /** Controls {@code logs}. */
  public ControlledLogs(LogDirectory logs) {
    this.logs = new HookedLogs(logs, this::pass);
  }

  private void pass(HookedLogs.Change change, HookedLogs.Action action) throws IOException {
    if (change.kind() == HookedLogs.Kind.RECORDS) {
      passWrite(change.revisions(), action);
      return;
    }
    if (change.kind() == HookedLogs.Kind.FORCE && Thread.currentThread().equals(lastWriter)) {
      Hold held = syncHold.getAndSet(null);
      if (held != null) {
        held.pass();
      }
    }
    if (change.kind() == HookedLogs.Kind.FORCE && syncsFail) {
      throw new IOException("The test lets syncs fail.");
    }
    action.run();
  }

  private void passWrite(List<Long> revisions, HookedLogs.Action action) throws IOException {
    arrived.release();
    gate.acquireUninterruptibly();
    gate.release();
    Hold held = hold.getAndSet(null);
    if (held != null) {
      held.pass();
    }
    if (writesFail) {
      throw new IOException("The test lets writes fail.");
    }
    lastWriter = Thread.currentThread();
    action.run();
    written.add(revisions);
  }

  /** The next writes stop at a gate. */
  public void shut() {
    gate.drainPermits();
    arrived.drainPermits();
  }

  /** Waits until a write stands at the shut gate. */
  public void awaitArrival() throws InterruptedException {
    arrived.acquire();
  }

  /** Lets everything through. */
  public void open() {
    gate.release(MANY);
  }

  /** Holds up the next write, before it takes effect. */
  public Hold holdNextWrite() {
    Hold next = new Hold();
    hold.set(next);
    return next;
  }

  /** Holds up the next sync by the {@link #lastWriter}, before it takes effect. */
  public Hold holdNextSync() {
    Hold next = new Hold();
    syncHold.set(next);
    return next;
  }

  /** Lets every write fail from now on, before it takes effect. */
  public void failWrites() {
    writesFail = true;
  }

  /** Lets every sync fail from now on. */
  public void failSyncs() {
    syncsFail = true;
  }

  /** The failures are over, as those of a real disk sometimes are. */
  public void heal() {
    writesFail = false;
    syncsFail = false;
  }

  /** The revisions of each write that took effect, a list for each. */
  public List<List<Long>> written() {
    return written;
  }

  /** The thread of the last write, or null if there was none. */
  public @Nullable Thread lastWriter() {
    return lastWriter;
  }

  @Override
  public LogFiles open(LogIdentity identity) throws IOException {
    return logs.open(identity);
  }

  @Override
  public void delete(String name) throws IOException {
    logs.delete(name);
  }
}
