package io.varve.jobs;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.model.Revision;
import io.varve.mvcc.MvccListener;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the store's requests for a flush to the flush job. Because the store is created before the
 * job, the job is connected later. A request that arrives before the job is connected is
 * remembered. Thread-safe.
 */
public final class FlushSignal implements MvccListener {
  private static final Logger log = LoggerFactory.getLogger(FlushSignal.class);

  @GuardedBy("this")
  private @Nullable Runnable wake;

  @GuardedBy("this")
  private boolean isPending;

  /**
   * Makes each request for a flush start {@code flush} on {@code thread}, unless a run is queued
   * there already.
   */
  public void connect(Executor thread, JobRunner<?> flush) {
    AtomicBoolean isQueued = new AtomicBoolean(); // a thousand writers may ask for one flush
    Runnable run =
        () -> {
          isQueued.set(false);
          flush.runOnRequest();
        };
    connect(
        () -> {
          try {
            if (!isQueued.getAndSet(true)) {
              thread.execute(run);
            }
          } catch (RejectedExecutionException _) {
            // The store is being closed, and closing flushes it.
          }
        });
  }

  /** Makes each request for a flush run {@code target}, which must return at once. */
  synchronized void connect(Runnable target) {
    wake = target;
    if (isPending) {
      target.run();
    }
  }

  @Override
  public synchronized void flushNeeded() {
    isPending = wake == null;
    if (wake != null) {
      wake.run();
    }
  }

  @Override
  public void becameReadOnly(String reason, Throwable cause) {
    log.error("The store has become read-only, and will be reopened. {}", reason, cause);
  }

  @Override
  public void harmlessDamage(String warning) {
    log.warn("{}", warning);
  }

  @Override
  public void reopening(String event, Throwable cause) {
    log.warn("{} {}", event, cause.toString());
  }

  @Override
  public void reopened(Revision revision) {
    log.info("The store was reopened at revision {}", revision);
  }
}
