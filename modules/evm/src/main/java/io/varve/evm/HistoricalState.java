package io.varve.evm;

import static io.varve.evm.ChainException.Kind.UNSUPPORTED;

import io.varve.evm.block.Execution;
import io.varve.evm.block.Overrides;
import io.varve.evm.block.Simulation;
import io.varve.evm.block.StateOverlay;
import io.varve.evm.machine.BlockContext;
import io.varve.evm.machine.Evm;
import io.varve.evm.machine.ExecutionResult;
import io.varve.evm.machine.Tracer;
import io.varve.evm.machine.WorldState;
import io.varve.evm.model.Account;
import io.varve.evm.model.Address;
import io.varve.evm.model.BlockHeader;
import io.varve.evm.model.Data;
import io.varve.evm.model.Transaction;
import io.varve.evm.model.Word;
import io.varve.evm.trie.AccountProof;
import io.varve.evm.trie.StateTrie;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The accounts after a block, and simulated calls on them. All calls share one deadline, after
 * which they throw LIMIT. An instance is valid only within {@link ChainView#state}.
 */
public final class HistoricalState {
  /**
   * The precision of a gas estimate: it exceeds the least sufficient gas by at most 1/PRECISION.
   */
  private static final int PRECISION = 64;

  /** The gas that must be left for an SSTORE, but is not used (EIP-2200). */
  private static final long STIPEND_GAS = 2300;

  private final ChainView chain;
  private final WorldState state;
  private final BlockHeader header;
  private final BlockContext context;
  private final Runnable checkDeadline;

  /**
   * A gas limit with which a transaction succeeds.
   *
   * @param execution the result of running with the maximum gas; if that run failed, {@code gas} is
   *     that maximum
   */
  public record Estimate(long gas, ExecutionResult execution) {}

  HistoricalState(
      ChainView chain,
      WorldState state,
      BlockHeader header,
      BlockContext context,
      Runnable checkDeadline) {
    this.header = header;
    this.chain = chain;
    this.state = state;
    this.context = context;
    this.checkDeadline = checkDeadline;
  }

  public BlockContext context() {
    return context;
  }

  /** Returns an account; {@link Account#EMPTY} if it does not exist. */
  public Account account(Address address) {
    return Objects.requireNonNullElse(state.account(address), Account.EMPTY);
  }

  public Word slot(Address address, Word slot) {
    return state.slot(address, slot);
  }

  public Data code(Address address) {
    return Data.wrap(state.code(account(address).codeHash()).bytes());
  }

  /**
   * Returns up to {@code limit} stored slots with their values, in order, beginning at {@code
   * from}.
   */
  public SequencedMap<Word, Word> storage(Address address, Word from, int limit) {
    Key storage = chain.storage().keys().storage(address);
    KeyRange range =
        new KeyRange(ChainKeys.numbered(storage, from), KeyRange.prefix(storage).end());
    SequencedMap<Word, Word> slots = new LinkedHashMap<>();
    for (Entry entry : chain.storage().first(range, limit)) {
      slots.put(ChainKeys.numberAfter(storage, entry.key()), Word.of(entry.value().array()));
    }
    return slots;
  }

  /**
   * Returns the proof of an account and of slots (EIP-1186). Throws UNSUPPORTED without state
   * roots.
   */
  public AccountProof proof(Address address, List<Word> slots) {
    if (!chain.settings().stateRoot()) {
      throw UNSUPPORTED.because(
          "Proofs need a chain that was created with varve.evm.state-root=true.");
    }
    ChainStorage rows = chain.storage();
    return StateTrie.prove(path -> rows.get(rows.keys().trieNode(path)), address, slots);
  }

  /** Returns this state with overrides, which {@link #storage} and {@link #proof} ignore. */
  public HistoricalState with(Overrides overrides) {
    StateOverlay overridden = new StateOverlay(state);
    overrides.applyTo(overridden);
    return new HistoricalState(
        chain, overridden, header, overrides.applyTo(context), checkDeadline);
  }

  /**
   * Begins a simulation of the blocks that follow this block. Together, these blocks may use the
   * gas cap of one call.
   */
  public Simulation simulate() {
    return new Simulation(state, context, header, chain.settings().calls().gasCap(), checkDeadline);
  }

  /**
   * Simulates a transaction. A gas limit of 0 means as much gas as the gas cap and the sender's
   * balance allow.
   */
  public ExecutionResult call(Transaction transaction, Address from, @Nullable Tracer tracer) {
    return prepare(transaction, from).run(tracer);
  }

  /** Returns the execution that {@link #call} runs. */
  public Execution prepare(Transaction transaction, Address from) {
    Transaction limited = transaction.withGasLimit(allowance(transaction, from));
    return new Execution(state, context, limited, from, Evm.Mode.SIMULATED, checkDeadline);
  }

  private long allowance(Transaction transaction, Address from) {
    long cap = chain.settings().calls().gasCap();
    if (transaction.gasLimit() != 0) {
      return Long.compareUnsigned(transaction.gasLimit(), cap) < 0 ? transaction.gasLimit() : cap;
    }
    if (transaction.maxFeePerGas().signum() == 0) {
      return cap;
    }
    BigInteger affordable =
        account(from).balance().subtract(transaction.maxCost()).divide(transaction.maxFeePerGas());
    // With the whole cap, the machine tells a sender who cannot pay at all that funds are missing.
    return affordable.signum() > 0 ? affordable.min(BigInteger.valueOf(cap)).longValue() : cap;
  }

  /**
   * Searches for the least gas with which a transaction succeeds, to within 1.6 %. Throws REFUSED
   * if the transaction needs more gas than it is allowed.
   */
  public Estimate estimateGas(Transaction transaction, Address from) {
    long allowance = allowance(transaction, from);
    long enough = Math.min(allowance, context.maxTransactionGas());
    ExecutionResult execution = call(transaction.withGasLimit(enough), from, null);
    if (!(execution instanceof ExecutionResult.Done done && done.succeeded())) {
      // A caller passes on the failure of a callee that ran out of gas as a revert.
      if (isOutOfGas(execution)
          || (enough < allowance && succeeds(transaction.withGasLimit(allowance), from))) {
        throw ChainException.Kind.REFUSED.because(
            "gas required exceeds allowance (%d): out of gas at %s.",
            enough, nameOfLimit(enough, transaction));
      }
      return new Estimate(enough, execution);
    }
    LongPredicate suffices = gas -> succeeds(transaction.withGasLimit(gas), from);
    long tooLittle = Math.min(enough, done.gasUsed() + done.gasRefunded());
    if (suffices.test(tooLittle)) {
      return new Estimate(tooLittle, done);
    }
    // A call keeps back a 64th of the gas (EIP-150), so this guess is enough in most cases.
    long guess = Math.min(enough, (tooLittle + STIPEND_GAS) * 64 / 63);
    while (enough - tooLittle > enough / PRECISION) {
      if (suffices.test(guess)) {
        enough = guess;
      } else {
        tooLittle = guess;
      }
      guess = Math.min(2 * tooLittle, (tooLittle + enough) / 2);
    }
    return new Estimate(enough, done);
  }

  private boolean succeeds(Transaction transaction, Address from) {
    return call(transaction, from, null) instanceof ExecutionResult.Done done && done.succeeded();
  }

  private static boolean isOutOfGas(ExecutionResult execution) {
    return switch (execution) {
      case ExecutionResult.Done done ->
          done.status() == ExecutionResult.Status.OUT_OF_GAS
              || done.status() == ExecutionResult.Status.CODE_STORE_OUT_OF_GAS;
      case ExecutionResult.Invalid invalid ->
          invalid.reason() == ExecutionResult.Reason.INTRINSIC_GAS_TOO_LOW;
    };
  }

  private String nameOfLimit(long gas, Transaction transaction) {
    if (gas == context.maxTransactionGas()) {
      return gas == context.gasLimit()
          ? "the gas limit of a block"
          : "the gas cap of a transaction (EIP-7825)";
    }
    if (gas == transaction.gasLimit()) {
      return "the gas of the request";
    }
    return gas == chain.settings().calls().gasCap()
        ? "the gas cap of a call"
        : "the gas that the balance of the sender pays for";
  }
}
