package io.varve.evm;

import static io.varve.evm.ChainException.Kind.LIMIT;
import static io.varve.evm.ChainException.Kind.UNSUPPORTED;

import io.varve.evm.crypto.Bls12381;
import io.varve.evm.model.Address;
import io.varve.evm.model.Fork;
import io.varve.evm.model.SignedTransaction;
import io.varve.model.StoreException;
import io.varve.txn.StoreTransactionManager;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A chain in a store: accepts transactions, builds blocks, and reads them. Thread-safe. Its methods
 * throw {@link ChainException} if the chain refuses, and {@link StoreException} if the store does.
 */
public final class Chain implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Chain.class);

  /** The time between checks of the mempool, if there is no block interval. */
  private static final Duration MAINTENANCE_INTERVAL = Duration.ofSeconds(1);

  private final ChainSettings settings;
  private final Supplier<StoreTransactionManager> store;
  private final ChainListener listener;
  private final Sequencer sequencer;
  private final DevControls dev;
  private final ScheduledExecutorService miner =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("varve-evm-miner").daemon().factory());

  /** Transactions accepted since the miner last began. */
  private final AtomicInteger arrivals = new AtomicInteger();

  /** The stats that were last read, for times when the store is closed. */
  private volatile Stats stats = new Stats(0, Mempool.Size.EMPTY);

  /** Whether the last round of the miner failed. Used by its thread alone. */
  private boolean isFailing;

  private record Stats(long head, Mempool.Size mempool) {}

  /**
   * Creates a chain. {@code store} is asked at each use, since the store may be reopened or
   * replaced.
   */
  public Chain(
      ChainSettings settings,
      Supplier<StoreTransactionManager> store,
      InstantSource clock,
      ChainListener listener) {
    this.settings = settings;
    this.store = store;
    this.listener = listener;
    this.sequencer = new Sequencer(settings, store, clock, listener);
    this.dev = new DevControls(sequencer, settings.blocks().maxTransactions(), clock.millis());
  }

  /**
   * Starts the miner. Writes the first block if it is missing, now or once the store takes writes.
   * Throws UNSUPPORTED if the stored chain does not fit the settings.
   */
  public void start() {
    if (settings.fork().isAtLeast(Fork.CANCUN) && !Bls12381.isAvailable()) {
      log.warn(
          "The native library blst is not available here, so transactions that call the precompiles"
              + " 0x0a to 0x11 (KZG, BLS12-381) are refused. Other transactions are not affected.");
    }
    try {
      var _ = read(ChainView::chainHead);
    } catch (StoreException e) {
      log.debug(
          "Cannot write the genesis block yet ({}); retrying once the store accepts writes",
          e.code());
    }
    long periodNanos =
        (minesAtOnce() ? MAINTENANCE_INTERVAL : settings.blocks().interval()).toNanos();
    var _ =
        miner.scheduleWithFixedDelay(
            this::runMiner, periodNanos, periodNanos, TimeUnit.NANOSECONDS);
  }

  public ChainSettings settings() {
    return settings;
  }

  /**
   * Executes a transaction in a block of its own, or puts it into the mempool. One that is known
   * already is accepted again, and runs once. Throws REFUSED and LIMIT.
   *
   * @return a wait that ends when the transaction is as durable as any commit; it must end before
   *     the response is sent
   */
  public Runnable submit(SignedTransaction signed) {
    Sequencer.Ordered<Boolean> accepted = accept(signed);
    if (minesAtOnce()) {
      return mineSuccessors(signed.sender(), accepted);
    }
    if (accepted.result() && arrivals.incrementAndGet() == settings.blocks().maxTransactions()) {
      try {
        miner.execute(this::runMiner);
      } catch (RejectedExecutionException closed) {
        log.debug("The miner has stopped; the pending transactions are mined after the next start");
      }
    }
    return accepted.durable();
  }

  private Sequencer.Ordered<Boolean> accept(SignedTransaction signed) {
    try {
      int maxBytes = settings.mempool().maxTransactionBytes();
      if (signed.encoded().length() > maxBytes) {
        throw LIMIT.because(
            "oversized data: the transaction has %d bytes; the limit is %d.",
            signed.encoded().length(), maxBytes);
      }
      return sequencer.write(builder -> builder.accept(signed));
    } catch (ChainException e) {
      listener.refused();
      throw e;
    }
  }

  /** Runs the transactions that waited for the accepted one, and returns the wait for all. */
  private Runnable mineSuccessors(Address sender, Sequencer.Ordered<Boolean> accepted) {
    List<Runnable> waits = new ArrayList<>(List.of(accepted.durable()));
    try {
      for (var last = accepted;
          last.result() && waits.size() <= settings.mempool().maxPerAccount(); ) {
        last = sequencer.write(builder -> builder.mineNextOf(sender));
        waits.add(last.durable());
      }
    } catch (StoreException | ChainException e) {
      log.debug(
          "The transaction is accepted, but its successors could not be mined; the miner retries",
          e);
    }
    return () -> waits.forEach(Runnable::run);
  }

  /** Runs {@code work} on the newest visible state of the chain. */
  public <T extends @Nullable Object> T read(Function<ChainView, T> work) {
    return sequencer.read(chain -> chain.exists() ? work.apply(chain) : writeGenesisAndRead(work));
  }

  private <T extends @Nullable Object> T writeGenesisAndRead(Function<ChainView, T> work) {
    sequencer.write(_ -> true).await();
    return read(work);
  }

  /** Returns the controls of a dev chain. Throws UNSUPPORTED on any other. */
  public DevControls dev() {
    if (!settings.dev()) {
      throw UNSUPPORTED.because("Only a dev chain allows this (varve.evm.dev).");
    }
    return dev;
  }

  /** Returns the number of the newest block. Never throws. */
  public long headNumber() {
    return stats().head();
  }

  /** Returns the number of waiting transactions. Never throws. */
  public int mempoolCount() {
    return stats().mempool().count();
  }

  /** Returns the encoded bytes of the waiting transactions. Never throws. */
  public long mempoolBytes() {
    return stats().mempool().bytes();
  }

  private Stats stats() {
    try {
      stats =
          sequencer.read(
              chain ->
                  new Stats(
                      Math.max(0, chain.chainHead().number()), Mempool.Size.read(chain.storage())));
    } catch (RuntimeException e) {
      log.debug(
          "Cannot read the block number and the mempool size; the gauges keep their last values",
          e);
    }
    return stats;
  }

  private void runMiner() {
    arrivals.set(0);
    try {
      store.get().requireWritable();
    } catch (StoreException notNow) {
      return; // another node leads, or the health of the store tells the reason
    }
    try {
      mine();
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

  /** Drops expired transactions, and builds blocks of the others until one is not full. */
  void mine() {
    sequencer.write(BlockBuilder::expire).await();
    int limit = minesAtOnce() ? 1 : settings.blocks().maxTransactions();
    var request = new MiningRequest(limit, false, _ -> {});
    while (!miner.isShutdown() && request.mine(sequencer)) {}
  }

  private boolean minesAtOnce() {
    return settings.blocks().interval().isZero();
  }

  /** Finishes the block under way. Waiting transactions stay in the store. */
  @Override
  public void close() {
    miner.close();
    sequencer.close();
  }
}
