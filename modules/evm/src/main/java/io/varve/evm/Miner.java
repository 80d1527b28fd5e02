package io.varve.evm;

import io.varve.model.api.StoreException;
import io.varve.txn.StoreTransactionManager;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the blocks that are due by the {@link MiningMode}, and drops expired transactions, on a
 * thread of its own. Thread-safe.
 */
final class Miner implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Miner.class);

  /**
   * The time between rounds if there is no block interval. The mining mode is also reread at this
   * interval, because a restore or another leader may change it.
   */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  private final ChainSettings settings;
  private final Sequencer sequencer;
  private final Supplier<StoreTransactionManager> store;
  private final ScheduledThreadPoolExecutor thread =
      new ScheduledThreadPoolExecutor(
          1,
          Thread.ofPlatform().name("varve-evm-miner").daemon().factory(),
          new ThreadPoolExecutor.DiscardPolicy());

  /** Transactions accepted since the last round began. */
  private final AtomicInteger arrivals = new AtomicInteger();

  private volatile boolean isStarted;

  // These are used by the thread alone.
  private MiningMode mode;
  private long dueNanos;
  private @Nullable Future<?> nextCheck;
  private boolean isFailing;

  Miner(ChainSettings settings, Sequencer sequencer, Supplier<StoreTransactionManager> store) {
    this.settings = settings;
    this.sequencer = sequencer;
    this.store = store;
    this.mode = MiningMode.of(settings);
    thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    thread.setRemoveOnCancelPolicy(true);
  }

  void start() {
    isStarted = true;
    thread.execute(
        () -> {
          postpone();
          check();
        });
  }

  /** Makes a new mode take effect at once. */
  void onModeChanged() {
    if (isStarted) {
      thread.execute(this::check);
    }
  }

  /**
   * Counts a transaction that waits for the next interval. Once enough transactions wait to fill a
   * block, the block is mined without waiting for the interval.
   */
  void onWaitingTransaction() {
    if (arrivals.incrementAndGet() == settings.blocks().maxTransactions()) {
      thread.execute(this::runRound);
    }
  }

  private void check() {
    MiningMode before = mode;
    try {
      mode = sequencer.read(ChainView::miningMode);
    } catch (RuntimeException e) {
      log.debug("Cannot read the mining mode; the miner keeps the last one", e);
    }
    if (!mode.equals(before)) {
      postpone();
    } else if (System.nanoTime() - dueNanos >= 0) {
      runRound();
      postpone();
    }
    if (nextCheck != null) {
      nextCheck.cancel(false);
    }
    long delayNanos = Math.min(dueNanos - System.nanoTime(), CHECK_INTERVAL.toNanos());
    nextCheck = thread.schedule(this::check, delayNanos, TimeUnit.NANOSECONDS);
  }

  private void postpone() {
    dueNanos =
        System.nanoTime() + (mode.interval().isZero() ? CHECK_INTERVAL : mode.interval()).toNanos();
  }

  private void runRound() {
    arrivals.set(0);
    try {
      store.get().requireWritable();
    } catch (StoreException notNow) {
      return; // another node leads, or the health of the store tells the reason
    }
    try {
      mine(mode);
      isFailing = false;
    } catch (RuntimeException | Error e) {
      if (!isFailing) {
        log.warn(
            "Cannot build a block of chain {}; the miner keeps retrying, and pending transactions"
                + " stay in the mempool",
            settings.name(),
            e);
      }
      isFailing = true;
    }
  }

  /**
   * Drops expired transactions, and then builds blocks from the remaining transactions until a
   * block is not full. Stops building if the mining mode is no longer {@code expected}.
   */
  void mine(MiningMode expected) {
    sequencer.write(BlockBuilder::expire).await();
    if (!expected.automine() && expected.interval().isZero()) {
      return;
    }
    int limit = expected.automine() ? 1 : settings.blocks().maxTransactions();
    Predicate<BlockBuilder> isWanted = builder -> builder.chain().miningMode().equals(expected);
    boolean isFull =
        new MiningRequest(limit, expected.minesEmptyBlocks(), isWanted).mine(sequencer).await();
    while (isFull && !thread.isShutdown()) {
      isFull = new MiningRequest(limit, false, isWanted).mine(sequencer).await();
    }
  }

  /** Stops the miner after the block in progress. */
  @Override
  public void close() {
    thread.close();
  }
}
