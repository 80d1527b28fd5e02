package io.varve.evm.block;

import io.varve.evm.machine.BlockContext;
import io.varve.evm.machine.Evm;
import io.varve.evm.machine.ExecutionResult;
import io.varve.evm.machine.Tracer;
import io.varve.evm.machine.WorldState;
import io.varve.evm.model.Account;
import io.varve.evm.model.Address;
import io.varve.evm.model.BlockHeader;
import io.varve.evm.model.Transaction;
import io.varve.evm.model.Word;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;

/**
 * Builds blocks that are never stored, as {@code eth_simulateV1} does. Each block starts from the
 * state after the previous block. The state root of these blocks is zero. Not thread-safe.
 */
public final class Simulation {
  private final StateOverlay state;
  private final BlockContext base;
  private final Runnable checkDeadline;
  private final Map<Long, Word> hashes = new HashMap<>();
  private BlockHeader parent;
  private long gasLeft;

  /**
   * Begins a simulation after a block.
   *
   * @param state the state after that block
   * @param base the context of that block
   * @param gasCap the gas that all transactions together may use
   */
  public Simulation(
      WorldState state,
      BlockContext base,
      BlockHeader parent,
      long gasCap,
      Runnable checkDeadline) {
    this.state = new StateOverlay(state);
    this.base = base;
    this.parent = parent;
    this.gasLeft = gasCap;
    this.checkDeadline = checkDeadline;
    hashes.put(parent.number(), parent.hash());
  }

  /** Returns the header of the last block. */
  public BlockHeader parent() {
    return parent;
  }

  /** Returns the gas that further transactions may use together. */
  public long gasLeft() {
    return gasLeft;
  }

  public Account account(Address address) {
    return state.accountOrEmpty(address);
  }

  /**
   * Begins the next block, whose number the overrides must not change.
   *
   * @param timestamp in seconds, unless it is overridden
   * @param baseFee in wei, unless it is overridden
   */
  public BlockAssembler begin(long timestamp, BigInteger baseFee, Overrides overrides) {
    checkDeadline.run();
    BlockContext context =
        overrides.applyTo(
            new BlockContext(
                base.fork(),
                base.chainId(),
                parent.number() + 1,
                timestamp,
                parent.coinbase(),
                parent.gasLimit(),
                baseFee,
                Word.ZERO,
                0,
                number -> hashes.computeIfAbsent(number, base.blockHashes()::apply)));
    overrides.applyTo(state);
    SystemContract.callUnlessOverridden(state, context);
    return new BlockAssembler(context);
  }

  /** Runs a transaction, and adds it to {@code block} unless it is invalid. */
  public ExecutionResult execute(
      BlockAssembler block, Transaction transaction, Address sender, Evm.Mode mode, Tracer tracer) {
    ExecutionResult result =
        new Execution(state, block.context(), transaction, sender, mode, checkDeadline).run(tracer);
    if (result instanceof ExecutionResult.Done done) {
      state.apply(done, block.context().coinbase());
      var _ = block.add(transaction.impersonate(sender), done);
      gasLeft -= done.gasUsed();
    }
    return result;
  }

  /** Ends a block, and returns its header. */
  public BlockHeader end(BlockAssembler block) {
    parent = block.header(parent.hash(), Word.ZERO);
    hashes.put(parent.number(), parent.hash());
    return parent;
  }
}
