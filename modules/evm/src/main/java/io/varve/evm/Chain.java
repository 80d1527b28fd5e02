package io.varve.evm;

import static io.varve.evm.ChainException.Kind.UNSUPPORTED;

import io.varve.evm.crypto.Bls12381;
import io.varve.evm.model.Address;
import io.varve.evm.model.Fork;
import io.varve.evm.model.SignedTransaction;
import io.varve.model.Revision;
import io.varve.model.api.StoreException;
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
 * An Ethereum chain in a store. It accepts transactions, builds blocks, and reads blocks.
 * Thread-safe. Its methods throw {@link ChainException} if the chain refuses a request, and {@link
 * StoreException} if the store refuses a request.
 */
public final class Chain implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Chain.class);

  private final ChainSettings settings;
  private final Supplier<StoreTransactionManager> store;
  private final ChainListener listener;
  private final Sequencer sequencer;
  private final DevControls dev;
  private final Miner miner;

  /** The statistics that were read last, which are reported while the store is closed. */
  private volatile Stats stats = new Stats(0, Mempool.Size.EMPTY);

  private record Stats(long head, Mempool.Size mempool) {}

  /**
   * Creates a chain. The supplier {@code store} is called at each use, because the store may be
   * reopened or replaced.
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
   * Starts the miner. If block 0 is missing, writes it now, or as soon as the store accepts writes.
   * Throws UNSUPPORTED if the stored chain does not match the settings.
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
   * Executes a transaction in a block of its own, or puts the transaction into the mempool. A
   * transaction that is already known is accepted again, but runs only once. Throws REFUSED and
   * MEMPOOL_FULL.
   *
   * @return a task that waits until the transaction is as durable as any other commit; the caller
   *     must run it before sending the response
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

  /**
   * Mines the sender's transactions that were waiting for the accepted transaction. Returns a task
   * that waits until all of these transactions are durable.
   */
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
   * Waits up to {@code limit} until the store has a commit after {@link ChainView#revision}. The
   * commit may belong to this chain or to other keys. Returns whether there is such a commit.
   */
  public boolean awaitCommitAfter(long revision, Duration limit) {
    return store.get().awaitCommitAfter(new Revision(revision), limit);
  }

  /** Returns the controls of a dev chain. Throws UNSUPPORTED if this is not a dev chain. */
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

  /** Returns the encoded size of the waiting transactions, in bytes. Never throws. */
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

  /** Stops the miner after the block in progress. Waiting transactions stay in the store. */
  @Override
  public void close() {
    miner.close();
    sequencer.close();
  }
}
