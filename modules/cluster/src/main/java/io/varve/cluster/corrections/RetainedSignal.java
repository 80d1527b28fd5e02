package io.varve.cluster.corrections;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.util.AwaitForSignal;

/**
 * Wakes one thread, also if that thread begins to wait after the signal. Thread-safe.
 *
 * <p>An appender first looks for work, and then waits. Ratis drops a signal that comes between
 * these steps, so an entry or a commit index would wait for the next regular heartbeat.
 *
 * <p>Ratis signals three or four times for each entry. Only an urgent signal therefore ends a brief
 * wait, after which the thread looks for work anyway.
 */
final class RetainedSignal extends AwaitForSignal {
  static final long BRIEF_MS = 5;

  private final BlockingQueue<Boolean> pending = new ArrayBlockingQueue<>(1);

  private final BooleanSupplier isUrgent;
  private volatile boolean isWaitingBriefly;
  private volatile long signaledNanos = System.nanoTime();

  /** Whether the next wait is brief in any case. Used by the waiting thread. */
  private boolean expectsSignals;

  RetainedSignal(Object name, BooleanSupplier isUrgent) {
    super(name);
    this.isUrgent = isUrgent;
  }

  /** Makes the next wait brief, because the replies to a request will signal. */
  void expectSignals() {
    expectsSignals = true;
  }

  long signaledNanos() {
    return signaledNanos;
  }

  @Override
  public void await() throws InterruptedException {
    var _ = pending.take();
  }

  @Override
  public boolean await(long time, TimeUnit unit) throws InterruptedException {
    long waitMs = expectsSignals ? Math.min(unit.toMillis(time), BRIEF_MS) : unit.toMillis(time);
    expectsSignals = false;
    isWaitingBriefly = waitMs <= BRIEF_MS;
    try {
      return pending.poll(waitMs, TimeUnit.MILLISECONDS) != null;
    } finally {
      isWaitingBriefly = false;
    }
  }

  @Override
  public void signal() {
    signaledNanos = System.nanoTime();
    if (!isWaitingBriefly || isUrgent.getAsBoolean()) {
      var _ = pending.offer(true);
    }
  }
}
