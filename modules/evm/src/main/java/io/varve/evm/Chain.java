package io.varve.evm;

import static io.varve.evm.ChainException.Kind.UNSUPPORTED;

import io.varve.evm.crypto.Bls12381;
import io.varve.evm.model.Address;
import io.varve.evm.model.Fork;
import io.varve.evm.model.SignedTransaction;
import io.varve.model.Revision;
import io.varve.model.StoreException;
import io.varve.txn.StoreTransactionManager;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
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

  private final ChainSettings settings;
  private final Supplier<StoreTransactionManager> store;
  private final ChainListener listener;
  private final Sequencer sequencer;
  private final DevControls dev;
  private final Miner miner;

  /** The stats that were last read, for times when the store is closed. */
  private volatile Stats stats = new Stats(0, Mempool.Size.EMPTY);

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
    this.miner = new Miner(settings, sequencer, store);
    this.dev = new DevControls(sequencer, miner, settings.blocks().maxTransactions());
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
    miner.start();
  }

  public ChainSettings settings() {
    return settings;
  }

  /**
   * Executes a transaction in a block of its own, or puts it into the mempool. One that is known
   * already is accepted again, and runs once. Throws REFUSED and MEMPOOL_FULL.
   *
   * @return a wait that ends when the transaction is as durable as any commit; it must end before
   *     the response is sent
   */
  public Runnable submit(SignedTransaction signed) {
    Sequencer.Ordered<BlockBuilder.Next> accepted = accept(signed);
    if (accepted.result() == BlockBuilder.Next.AWAIT_INTERVAL) {
      miner.onWaitingTransaction();
    }
    return mineSuccessors(signed.sender(), accepted);
  }

  private Sequencer.Ordered<BlockBuilder.Next> accept(SignedTransaction signed) {
    try {
      int maxBytes = settings.mempool().maxTransactionBytes();
      if (signed.encoded().length() > maxBytes) {
        throw ChainException.Kind.REFUSED.because(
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
  private Runnable mineSuccessors(Address sender, Sequencer.Ordered<BlockBuilder.Next> accepted) {
    List<Runnable> waits = new ArrayList<>(List.of(accepted.durable()));
    try {
      for (var last = accepted;
          last.result() == BlockBuilder.Next.MINE
              && waits.size() <= settings.mempool().maxPerAccount(); ) {
        last = sequencer.write(builder -> builder.mineNextOf(sender));
        waits.add(last.durable());
      }
    } catch (StoreException | ChainException e) {
      log.debug(
          "The transaction is accepted, but the transactions waiting behind it"
              + " could not be mined; the miner retries",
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

  /**
   * Waits until the store has a commit after {@link ChainView#revision}, of this chain or of other
   * keys, but at most for {@code limit}. Returns whether it has one.
   */
  public boolean awaitCommitAfter(long revision, Duration limit) {
    return store.get().awaitCommitAfter(new Revision(revision), limit);
  }

  /** Returns the controls of a dev chain. Throws UNSUPPORTED on any other. */
  public DevControls dev() {
    requireDev();
    return dev;
  }

  /** Throws UNSUPPORTED unless this is a dev chain. */
  public void requireDev() {
    if (!settings.dev()) {
      throw UNSUPPORTED.because("Only a dev chain allows this (varve.evm.dev).");
    }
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

  /** Runs a round of the miner on the calling thread. */
  void mine() {
    miner.mine(read(ChainView::miningMode));
  }

  /** Finishes the block under way. Waiting transactions stay in the store. */
  @Override
  public void close() {
    miner.close();
    sequencer.close();
  }
}
