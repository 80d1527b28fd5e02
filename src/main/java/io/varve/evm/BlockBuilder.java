package io.varve.evm;

import static io.varve.evm.ChainException.Kind.REFUSED;
import static io.varve.evm.ChainException.Kind.UNSUPPORTED;

import io.varve.evm.machine.BlockContext;
import io.varve.evm.machine.Evm;
import io.varve.evm.machine.ExecutionResult;
import io.varve.evm.model.Account;
import io.varve.evm.model.Address;
import io.varve.evm.model.BlockHeader;
import io.varve.evm.model.SignedTransaction;
import io.varve.txn.OwnedRangeTransaction;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One commit of a chain: at most one block, and changes of the mempool. It does not read its own
 * writes. Not thread-safe.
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

  /** What to report once the commit is ordered. */
  private final List<Consumer<ChainListener>> events = new ArrayList<>();

  private long timestamp;
  private long offsetSeconds;
  private List<SignedTransaction> chosen = List.of();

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
    this.timestamp = chain.now();
    this.offsetSeconds = chain.chainHead().offsetSeconds();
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

  /** Orders the commit, and returns the wait for its durability. */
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
    Map<Address, BigInteger> balances = new HashMap<>(settings.balances());
    if (settings.dev()) {
      DevAccounts.keys()
          .keySet()
          .forEach(address -> balances.putIfAbsent(address, DevAccounts.BALANCE));
    }
    StateOverlay state = new StateOverlay(chain.accounts());
    balances.forEach(state::credit);
    new BlockWriter(chain, chain.nextContext(timestamp), writes).seal(layout, state.changes(), 0);
  }

  /**
   * Puts a transaction into a block or the mempool, unless it is in one of them. Throws REFUSED and
   * LIMIT.
   *
   * @return whether the mempool then has a transaction of its sender that can run
   */
  boolean accept(SignedTransaction signed) {
    Account account = chain.account(signed.sender());
    long nonce = signed.transaction().nonce();
    if (Long.compareUnsigned(nonce, account.nonce()) < 0) {
      if (chain.receipt(signed.hash()) == null) {
        throw REFUSED.because(
            "nonce too low: the next nonce of the account is %d, not %d.", account.nonce(), nonce);
      }
      return false;
    }
    Mempool.PendingTransaction sameNonce = mempool.find(signed.sender(), nonce);
    if (sameNonce == null
        && nonce == account.nonce()
        && chain.settings().blocks().interval().isZero()) {
      mine(List.of(signed), false, (_, execution) -> requireValid(execution));
      return mempool.find(signed.sender(), nonce + 1) != null;
    }
    if (sameNonce == null || !sameNonce.signed().hash().equals(signed.hash())) {
      requireValid(Evm.check(chain.nextContext(timestamp), signed.transaction()));
      mempool.add(signed, account, nowMs, writes);
    }
    return mempool.find(signed.sender(), account.nonce()) != null;
  }

  private static void requireValid(@Nullable ExecutionResult execution) {
    if (execution instanceof ExecutionResult.Invalid invalid) {
      throw new ChainException(REFUSED, invalid.message());
    }
  }

  /**
   * Builds a block of the next transaction of {@code sender}, if it waits; returns whether another
   * one follows.
   */
  boolean mineNextOf(Address sender) {
    Mempool.PendingTransaction next = mempool.find(sender, chain.account(sender).nonce());
    if (next == null) {
      return false;
    }
    mine(List.of(next.signed()), false, this::leaveMempool);
    return mempool.find(sender, next.nonce() + 1) != null;
  }

  /** Builds a block of up to {@code limit} waiting transactions; returns whether it is full. */
  boolean minePending(int limit, boolean evenIfEmpty) {
    chosen = mempool.runnable(chain, Math.min(limit, ChainKeys.MAX_TRANSACTIONS));
    return mine(chosen, evenIfEmpty, this::leaveMempool) < chosen.size() || chosen.size() == limit;
  }

  /** Returns the transactions that {@link #minePending} took for its block. */
  List<SignedTransaction> chosen() {
    return chosen;
  }

  /** Removes a transaction whose block fits in no commit, and returns whether it still waited. */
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
        != ExecutionResult.Reason.NONCE_TOO_HIGH) { // else it waits behind a new gap
      drop(signed, invalid.reason().name());
    }
  }

  /** Removes the transactions that will not run, and returns how many. */
  int expire() {
    List<SignedTransaction> expired = mempool.expired(chain, nowMs);
    expired.forEach(signed -> drop(signed, "EXPIRED"));
    return expired.size();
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
   * Writes a block of the valid transactions that fit. Passes each that was executed to {@code
   * executed}, and returns their number.
   */
  private int mine(
      List<SignedTransaction> transactions,
      boolean evenIfEmpty,
      BiConsumer<SignedTransaction, ExecutionResult> executed) {
    BlockContext context = chain.nextContext(timestamp);
    long startNanos = System.nanoTime();
    ParallelExecutor.Result result = executor.execute(chain.accounts(), context, transactions);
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
      BlockHeader header = block.seal(layout, result.changes(), offsetSeconds);
      events.add(
          listener ->
              listener.blockCommitted(
                  header, block.transactions(), block.failed(), result.reexecuted(), nanos));
    }
    return result.executions().size();
  }

  /** Sets the time of the chain, which runs on from there. */
  void setTime(long newTimestamp, long newOffsetSeconds) {
    timestamp = newTimestamp;
    offsetSeconds = newOffsetSeconds;
    ChainHead head = chain.chainHead();
    writes.set(
        layout.keys().head(),
        new ChainHead(head.number(), head.hash(), head.timestamp(), offsetSeconds)
            .encoded(chain.settings()));
  }
}
