package io.varve.cluster.corrections;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;

/**
 * Wakes one thread, also if that thread begins to wait after the signal. Thread-safe.
 *
 * <p>An appender first looks for work, and then waits. Ratis drops a signal that comes between
 * these steps, so an entry or a commit index would wait for the next regular heartbeat.
 */
final class RetainedSignal extends AwaitForSignal {
  private final BlockingQueue<Boolean> pending = new ArrayBlockingQueue<>(1);

  RetainedSignal(Object name) {
    super(name);
  }

  @Override
  public void await() throws InterruptedException {
    var _ = pending.take();
  }

  @Override
  public boolean await(long time, TimeUnit unit) throws InterruptedException {
    return pending.poll(time, unit) != null;
  }

  @Override
  public void signal() {
    var _ = pending.offer(true);
  }
}
