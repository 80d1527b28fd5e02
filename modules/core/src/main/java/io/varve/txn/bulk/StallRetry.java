package io.varve.txn.bulk;

import io.varve.model.Waits;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.status.EngineTickers;
import io.varve.model.status.StoreStatus;
import io.varve.mvcc.MvccStore;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Repeats a commit that is refused with {@code WRITE_STALL}, for as long as the store works off its
 * backlog. Repeating is safe, because such a commit was not ordered. Thread-safe.
 */
public final class StallRetry {
  /** The number of stall timeouts without progress after which a commit fails. */
  private static final int MAX_IDLE_TIMEOUTS = 12;

  /** Attempts need pauses, because a backlog of compactions refuses a commit without waiting. */
  private static final int PAUSES_PER_TIMEOUT = 50;

  private final LongSupplier progress;
  private final Duration stallTimeout;
  private final LongSupplier nanoTime;

  /** Creates a retry that takes each change of {@code progress} as a sign that the store works. */
  StallRetry(LongSupplier progress, Duration stallTimeout, LongSupplier nanoTime) {
    this.progress = progress;
    this.stallTimeout = stallTimeout;
    this.nanoTime = nanoTime;
  }

  /** Returns a retry that waits while {@code store} finishes flushes or advances compactions. */
  public static StallRetry of(MvccStore store, Duration stallTimeout) {
    return new StallRetry(() -> progressOf(store.status()), stallTimeout, System::nanoTime);
  }

  private static long progressOf(StoreStatus status) {
    EngineTickers tickers = status.engine().tickers();
    return status.revisions().flushed().value()
        + tickers.compactionReadBytes()
        + tickers.compactionWriteBytes();
  }

  /** Returns the result of {@code commit}. Throws {@code SHUTTING_DOWN} if interrupted. */
  public <T> T run(Supplier<T> commit) {
    long seen = -1;
    long deadlineNanos = 0;
    while (true) {
      try {
        return commit.get();
      } catch (StoreException e) {
        if (e.code() != ErrorCode.WRITE_STALL) {
          throw e;
        }
        long current = progress.getAsLong();
        if (current != seen) {
          seen = current;
          deadlineNanos = nanoTime.getAsLong() + MAX_IDLE_TIMEOUTS * stallTimeout.toNanos();
        } else if (nanoTime.getAsLong() - deadlineNanos >= 0) {
          throw e;
        }
      }
      var _ =
          Waits.interruptibly(
              () -> {
                Thread.sleep(stallTimeout.dividedBy(PAUSES_PER_TIMEOUT));
                return true;
              });
    }
  }
}
