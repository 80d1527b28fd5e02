package io.varve.evm;

import static io.varve.evm.ChainException.Kind.REFUSED;
import static io.varve.evm.ChainException.Kind.UNSUPPORTED;

import io.varve.evm.block.ParallelExecutor;
import io.varve.evm.block.StateOverlay;
import io.varve.evm.block.StateOverride;
import io.varve.evm.block.SystemContract;
import io.varve.evm.machine.BlockContext;
import io.varve.evm.machine.Evm;
import io.varve.evm.machine.ExecutionResult;
import io.varve.evm.model.Account;
import io.varve.evm.model.Address;
import io.varve.evm.model.BlockHeader;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.StateChanges;
import io.varve.txn.OwnedRangeTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds one commit of a chain, which contains at most one block and any changes to the mempool.
 * The builder does not read its own writes. Not thread-safe.
 */
final class BlockBuilder {
  private static final Logger log = LoggerFactory.getLogger(BlockBuilder.class);

  private final OwnedRangeTransaction update;
  private final ChainView chain;
  private final Mempool mempool;
  private final FlatStateLayout layout;
  private final ParallelExecutor executor;
  private final long nowMs;
  private final ChainWriteBatch writes = new ChainWriteBatch();

  /** The events to report to the listener after the commit is ordered. */
  private final List<Consumer<ChainListener>> events = new ArrayList<>();

  private long timestamp;

  /**
   * Whether a caller chose the timestamp. If so, the chain's clock continues from that timestamp.
   */
  private boolean isTimestampChosen;

  private List<SignedTransaction> chosen = List.of();

  /** The work that remains after a transaction is accepted. */
  enum Next {
    NOTHING,
    /** The sender has another transaction in the mempool that must be mined now. */
    MINE,
    /** The sender has a transaction in the mempool that can be mined at the next interval. */
    AWAIT_INTERVAL
  }

  BlockBuilder(
      OwnedRangeTransaction update,
      ChainView chain,
      Mempool mempool,
      FlatStateLayout layout,
      ParallelExecutor executor,
      long nowMs) {
    this.update = update;
    this.chain = chain;
    this.mempool = mempool;
    this.layout = layout;
    this.executor = executor;
    this.nowMs = nowMs;
    this.timestamp = chain.nextTimestamp();
    this.isTimestampChosen =
        chain.nextBlockSettings().get(NextBlockSettings.Field.TIMESTAMP).isPresent();
  }

  ChainView chain() {
    return chain;
  }

  OwnedRangeTransaction update() {
    return update;
  }

  ChainWriteBatch writes() {
    return writes;
  }

  /** Orders the commit, and returns a task that waits until the commit is durable. */
  Runnable commit(ChainListener listener) {
    Runnable durable = update.commit(writes.toWriteSet(), Sequencer.LABEL);
    events.forEach(event -> event.accept(listener));
    return durable;
  }

  /** Writes block 0. Throws UNSUPPORTED if the range has other keys. */
  void writeGenesis() {
    ChainSettings settings = chain.settings();
    if (chain.storage().hasKeys(settings.prefix())) {
      throw UNSUPPORTED.because(
          "The prefix %s has keys that do not belong to a chain. Set varve.evm.chain to another"
              + " name.",
          settings.prefix());
    }
    StateOverlay state = new StateOverlay(chain.accounts());
    if (settings.dev()) {
      DevAccounts.genesis().forEach((address, account) -> account.applyTo(state, address));
    }
    settings.genesis().forEach((address, account) -> account.applyTo(state, address));
    SystemContract.deployMissing(state, settings.fork());
    new BlockWriter(chain, chain.nextContext(timestamp), writes).seal(layout, state.changes(), 0);
  }

  /**
   * Puts a transaction into a block or into the mempool, unless the transaction is already in a
   * block or in the mempool. Throws REFUSED and MEMPOOL_FULL.
   */
  Next accept(SignedTransaction signed) {
    Account account = chain.account(signed.sender());
    long nonce = signed.transaction().nonce();
    if (Long.compareUnsigned(nonce, account.nonce()) < 0) {
      if (chain.receipt(signed.hash()) == null) {
        throw REFUSED.because(
            "nonce too low: the next nonce of the account is %d, not %d.", account.nonce(), nonce);
      }
      return Next.NOTHING;
    }
    if (chain.settings().dev() && chain.receipt(signed.hash()) != null) {
      throw REFUSED.because(
          "already known: it was mined before the nonce of its sender was lowered. Change its"
              + " gas.");
    }
    MiningMode mode = chain.miningMode();
    Mempool.PendingTransaction sameNonce = mempool.find(signed.sender(), nonce);
    if (sameNonce == null && nonce == account.nonce() && mode.automine()) {
      mine(List.of(signed), false, (_, execution) -> requireValid(execution));
      return mempool.find(signed.sender(), nonce + 1) == null ? Next.NOTHING : Next.MINE;
    }
    if (sameNonce == null || !sameNonce.signed().hash().equals(signed.hash())) {
      requireValid(Evm.check(chain.nextContext(timestamp), signed.transaction()));
      mempool.add(signed, account, nowMs, writes);
    }
    if (mempool.find(signed.sender(), account.nonce()) == null) {
      return Next.NOTHING;
    }
    return mode.automine() ? Next.MINE : Next.AWAIT_INTERVAL;
  }

  private static void requireValid(@Nullable ExecutionResult execution) {
    if (execution instanceof ExecutionResult.Invalid invalid) {
      throw new ChainException(REFUSED, invalid.message());
    }
  }

  /** Builds a block with the next waiting transaction of {@code sender}, if automine is on. */
  Next mineNextOf(Address sender) {
    Mempool.PendingTransaction next = mempool.find(sender, chain.account(sender).nonce());
    if (next == null || !chain.miningMode().automine()) {
      return Next.NOTHING;
    }
    mine(List.of(next.signed()), false, this::leaveMempool);
    return mempool.find(sender, next.nonce() + 1) == null ? Next.NOTHING : Next.MINE;
  }

  /**
   * Builds a block of up to {@code limit} waiting transactions. Returns whether the block is full.
   */
  boolean minePending(int limit, boolean evenIfEmpty) {
    chosen = mempool.runnable(chain, Math.min(limit, ChainKeys.MAX_TRANSACTIONS));
    return mine(chosen, evenIfEmpty, this::leaveMempool) < chosen.size() || chosen.size() == limit;
  }

  /** Returns the transactions that {@link #minePending} took for its block. */
  List<SignedTransaction> chosen() {
    return chosen;
  }

  /**
   * Removes a transaction whose block is too large for a commit. Returns whether the transaction
   * was still in the mempool.
   */
  boolean dropOversized(SignedTransaction signed) {
    boolean waits = chain.pending(signed.hash()) != null;
    if (waits) {
      drop(signed, "TRANSACTION_TOO_LARGE");
    }
    return waits;
  }

  private void leaveMempool(SignedTransaction signed, ExecutionResult execution) {
    if (!(execution instanceof ExecutionResult.Invalid invalid)) {
      mempool.remove(signed, writes);
    } else if (invalid.reason()
        != ExecutionResult.Reason.NONCE_TOO_HIGH) { // otherwise it waits behind a new nonce gap
      drop(signed, invalid.reason().name());
    }
  }

  /** Removes the transactions that will not run, and returns how many. */
  int expire() {
    List<SignedTransaction> expired = mempool.expired(chain, nowMs);
    expired.forEach(signed -> drop(signed, "EXPIRED"));
    return expired.size();
  }

  /** Removes the matching transactions from the mempool, and returns whether any matched. */
  boolean drop(Predicate<SignedTransaction> which) {
    List<SignedTransaction> dropped = mempool.all().stream().filter(which).toList();
    dropped.forEach(signed -> mempool.remove(signed, writes));
    return !dropped.isEmpty();
  }

  private void drop(SignedTransaction signed, String reason) {
    mempool.remove(signed, writes);
    events.add(
        _ ->
            log.info(
                "Dropped transaction {} from the mempool ({}); its sender must submit a new one",
                signed.hash(),
                reason));
  }

  /**
   * Writes a block with the valid transactions that fit in it. Passes each executed transaction to
   * {@code executed}, and returns the number of executed transactions.
   */
  private int mine(
      List<SignedTransaction> transactions,
      boolean evenIfEmpty,
      BiConsumer<SignedTransaction, ExecutionResult> executed) {
    if (transactions.isEmpty() && !evenIfEmpty) {
      return 0;
    }
    BlockContext context = chain.nextContext(timestamp);
    long startNanos = System.nanoTime();
    StateOverlay state = SystemContract.beginBlock(chain.accounts(), context);
    ParallelExecutor.Result result = executor.execute(state, context, transactions);
    state.apply(result.changes());
    long nanos = System.nanoTime() - startNanos;
    BlockWriter block = new BlockWriter(chain, context, writes);
    for (int i = 0; i < result.executions().size(); i++) {
      ExecutionResult execution = result.executions().get(i);
      executed.accept(transactions.get(i), execution);
      if (execution instanceof ExecutionResult.Done done) {
        block.add(transactions.get(i), done);
      }
    }
    if (evenIfEmpty || block.transactions() > 0) {
      BlockHeader header = seal(block, state.changes());
      events.add(
          listener ->
              listener.blockCommitted(
                  header, block.transactions(), block.failed(), result.reexecuted(), nanos));
    }
    return result.executions().size();
  }

  private BlockHeader seal(BlockWriter block, StateChanges changes) {
    if (chain.nextBlockSettings().endWithABlock()) {
      setNextBlockSettings(chain.nextBlockSettings().afterBlock());
    }
    long offsetSeconds =
        isTimestampChosen ? timestamp - chain.clockSeconds() : chain.chainHead().offsetSeconds();
    return block.seal(layout, changes, offsetSeconds);
  }

  /** Returns the time of the block of this commit, in seconds. */
  long timestamp() {
    return timestamp;
  }

  /** Sets the timestamp of this commit's block. The chain's clock continues from that timestamp. */
  void setTimestamp(long seconds) {
    timestamp = seconds;
    isTimestampChosen = true;
  }

  /**
   * Sets the head without building a block, and lets the chain's clock continue from {@code
   * seconds}.
   */
  void setClock(ChainHead head, long seconds) {
    var changed =
        new ChainHead(head.number(), head.hash(), head.timestamp(), seconds - chain.clockSeconds());
    writes.set(layout.keys().head(), changed.encoded(chain.settings()));
  }

  void setNextBlockSettings(NextBlockSettings settings) {
    writes.set(layout.keys().nextBlockSettings(), settings.encoded());
  }

  /** Changes an account without a block. */
  void changeAccount(Address address, StateOverride change) {
    StateOverlay state = new StateOverlay(chain.accounts());
    change.applyTo(state, address);
    var _ =
        new BlockWriter(chain, chain.nextContext(timestamp), writes)
            .writeState(layout, state.changes());
  }
}
