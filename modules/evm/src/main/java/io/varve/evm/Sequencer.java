package io.varve.evm;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.evm.block.ParallelExecutor;
import io.varve.log.WriteSet;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.ownership.OwnedRange;
import io.varve.txn.OwnedRangeTransaction;
import io.varve.txn.ReadPoint;
import io.varve.txn.StoreTransactionManager;
import java.time.InstantSource;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serializes the writers of a chain. Each writer makes one commit. Thread-safe. */
final class Sequencer implements AutoCloseable {
  /*
   * A writer reads the store with all ordered commits, and orders its own before it unlocks. The wait
   * for the sync comes after that, so many blocks share one sync. Nothing that a writer has seen, not
   * even a refusal, reaches a client before that wait has ended.
   *
   * The lock only saves work. The store refuses the commit if any key of the chain has changed, and
   * no writer trusts what an earlier one left in the heap. So a failed commit, a reopened store, a
   * restore and a new leader need no code here.
   */

  /** The label of the commits of a chain. */
  static final String LABEL = "varve.evm";

  private static final int MAX_ATTEMPTS = 4;

  private final ChainView.Shared shared;
  private final Supplier<StoreTransactionManager> store;
  private final InstantSource clock;
  private final ChainListener listener;
  private final FlatStateLayout layout;
  private final ParallelExecutor executor;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Mempool mempool;

  /** The result of a write whose commit is ordered, but perhaps not durable yet. */
  record Ordered<T>(T result, Runnable durable) {
    T await() {
      durable.run();
      return result;
    }
  }

  Sequencer(
      ChainSettings settings,
      Supplier<StoreTransactionManager> store,
      InstantSource clock,
      ChainListener listener) {

    this.store = store;
    this.clock = clock;
    this.listener = listener;
    this.layout = new FlatStateLayout(settings.prefix());
    this.shared = new ChainView.Shared(settings, layout, clock, new PendingBlockCache());
    this.executor = new ParallelExecutor(settings.blocks().threads());
    this.mempool = new Mempool(layout.keys(), settings.mempool());
  }

  /** Runs {@code work} on the newest visible state, in which the chain may not exist yet. */
  <T extends @Nullable Object> T read(Function<ChainView, T> work) {
    StoreTransactionManager transactions = store.get();
    return transactions.read(
        ReadPoint.LATEST, view -> work.apply(new ChainView(shared, transactions, view)));
  }

  /**
   * Runs {@code work} under the lock, and repeats it after a conflict. Writes block 0 first if that
   * block is missing.
   */
  <T> Ordered<T> write(Function<BlockBuilder, T> work) {
    for (int attempt = 1; ; attempt++) {
      try {
        Supplier<Ordered<T>> outcome;
        lock.lock();
        try {
          outcome = attempt(work);
        } finally {
          lock.unlock();
        }
        return outcome.get();
      } catch (StoreException e) {
        if (e.code() != ErrorCode.TRANSACTION_CONFLICT || attempt == MAX_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /** Runs {@code work} once, and returns the remaining steps, which run without the lock. */
  @GuardedBy("lock")
  private <T> Supplier<Ordered<T>> attempt(Function<BlockBuilder, T> work) {
    StoreTransactionManager transactions = store.get();
    try (OwnedRangeTransaction update =
        transactions.beginOwned(OwnedRange.CHAIN, layout.keys().all())) {
      ChainView chain = new ChainView(shared, transactions, update.view());
      BlockBuilder builder =
          new BlockBuilder(update, chain, mempool, layout, executor, clock.millis());
      if (!chain.exists()) {
        builder.writeGenesis();
        builder.commit(listener).run();
        return attempt(work);
      }
      mempool.refresh(chain.storage());
      try {
        Ordered<T> ordered = new Ordered<>(work.apply(builder), builder.commit(listener));
        return () -> ordered;
      } catch (ChainException refusal) {
        Runnable visible = update.commit(WriteSet.NONE, LABEL);
        return () -> {
          visible.run();
          throw refusal;
        };
      }
    }
  }

  @Override
  public void close() {
    executor.close();
  }
}
