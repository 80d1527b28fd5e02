package io.varve.spring.listener;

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

  private volatile @Nullable QueueConsumer consumer;

  QueueThreads(VarveQueue queue, ListenerSettings settings, JobHandler handler) {
    super(queue.name(), settings.concurrency());
    this.queue = queue;
    this.settings = settings;
    this.handler = handler;
  }

  @Override
  void handleNext() throws InterruptedException {
    QueueJob job = consumer().take();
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

  /**
   * Returns the consumer that the threads share, and opens it if necessary. An open consumer
   * recovers from outages by itself.
   */
  private QueueConsumer consumer() throws InterruptedException {
    opening.lockInterruptibly();
    try {
      QueueConsumer open = consumer;
      if (open == null) {
        open = queue.consumer(settings.lease(), settings.policy());
        consumer = open;
        if (isStopped()) { // the stop may have missed it
          open.close();
        }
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

  @Override
  void onStop() {
    if (consumer != null) {
      consumer.close();
    }
  }
}
