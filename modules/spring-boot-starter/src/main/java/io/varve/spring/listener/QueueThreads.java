package io.varve.spring.listener;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.client.queue.QueueConsumer;
import io.varve.client.queue.QueueJob;
import io.varve.client.queue.VarveQueue;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** The threads of a {@link VarveListener} on one queue. Thread-safe. */
final class QueueThreads extends ListenerThreads {
  private final VarveQueue queue;
  private final ListenerSettings settings;
  private final JobHandler handler;

  /**
   * Held while the consumer is being opened. This is a separate lock, because opening can take long
   * and must not block a stop.
   */
  private final ReentrantLock opening = new ReentrantLock();

  @GuardedBy("this")
  private @Nullable QueueConsumer consumer;

  QueueThreads(VarveQueue queue, ListenerSettings settings, JobHandler handler) {
    super(queue.name(), settings.concurrency());
    this.queue = queue;
    this.settings = settings;
    this.handler = handler;
  }

  @Override
  void handleNext() throws InterruptedException {
    QueueJob job = take(consumer());
    if (!begin(() -> giveUp(job))) {
      job.release(Duration.ZERO);
      return;
    }
    try {
      noteRecovery();
      handler.handle(job);
    } finally {
      finish();
    }
  }

  /** Returns a job to its queue without counting an attempt. */
  private void giveUp(QueueJob job) {
    LOG.warn(
        "Job %s of %s has not ended in time, and returns to its queue. To wait longer, raise spring.lifecycle.timeout-per-shutdown-phase."
            .formatted(job.id(), queue.name()));
    job.release(Duration.ZERO);
  }

  private QueueJob take(QueueConsumer open) throws InterruptedException {
    try {
      return open.take();
    } catch (IllegalStateException closed) {
      forget(open); // unless this is a stop, the next attempt opens another consumer
      throw closed;
    }
  }

  private synchronized void forget(QueueConsumer closed) {
    if (closed.equals(consumer)) {
      consumer = null;
    }
  }

  /**
   * Returns the consumer that the threads share, and opens it if necessary. An open consumer
   * recovers from outages by itself.
   */
  private QueueConsumer consumer() throws InterruptedException {
    opening.lockInterruptibly();
    try {
      QueueConsumer open = openConsumer();
      if (open == null) {
        open = queue.consumer(settings.lease(), settings.policy());
        adopt(open);
        LOG.info(
            "Taking jobs from %s; concurrency is %s."
                .formatted(queue.name(), settings.concurrency()));
      }
      return open;
    } finally {
      opening.unlock();
    }
  }

  @Override
  void warn(RuntimeException failure) {
    LOG.warn(
        "Cannot take jobs from %s; retrying until it works. %s".formatted(queue.name(), failure));
  }

  private synchronized @Nullable QueueConsumer openConsumer() {
    return consumer;
  }

  private synchronized void adopt(QueueConsumer opened) {
    consumer = opened;
    if (isStopped()) {
      opened.close();
    }
  }

  @Override
  synchronized void onStop() {
    if (consumer != null) {
      consumer.close();
    }
  }
}
