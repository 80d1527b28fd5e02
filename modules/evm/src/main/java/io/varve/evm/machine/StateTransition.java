package io.varve.evm.machine;

import static java.util.Objects.requireNonNull;

import io.varve.evm.machine.ExecutionResult.Done;
import io.varve.evm.machine.Message.Kind;
import io.varve.evm.machine.MutableAccount.Flag;
import io.varve.evm.model.Address;
import io.varve.evm.model.Authorization;
import io.varve.evm.model.Transaction;
import io.varve.evm.model.Word;
import java.math.BigInteger;

/**
 * Applies a valid transaction: buys gas, runs its message, and settles (Yellow Paper, section 6).
 */
final class StateTransition {
  /** A refund is at most this fraction of the gas that was spent (EIP-3529). */
  private static final int REFUND_QUOTIENT = 5;

  private final JournaledState world;
  private final BlockContext block;
  private final Transaction transaction;
  private final MutableAccount sender;
  private final BigInteger gasPrice;

  StateTransition(
      JournaledState world, BlockContext block, Transaction transaction, MutableAccount sender) {
    this.world = world;
    this.block = block;
    this.transaction = transaction;
    this.sender = sender;
    this.gasPrice = transaction.gasPrice(block.baseFee());
  }

  Done apply(GasCosts.Intrinsic intrinsicGas, Evm.Options options) {
    Tracer tracer = options.tracer();
    if (tracer != null) {
      tracer.begin(block, transaction);
    }
    buyGas();
    warmUp();
    Message message = prepareMessage(transaction.gasLimit() - intrinsicGas.upfront());
    var environment =
        new ExecutionEnvironment(block, sender.address, gasPrice, transaction.blobHashes());
    Done done =
        settle(new CallStack(world, environment, options).run(message), intrinsicGas.floor());
    if (tracer != null) {
      tracer.end(done);
    }
    return done;
  }

  private void buyGas() {
    sender.debit(times(gasPrice, transaction.gasLimit()));
    if (!transaction.blobHashes().isEmpty()) {
      // The cap is below the price only in a simulation without fees.
      sender.debit(
          times(block.blobBaseFee().min(transaction.maxFeePerBlobGas()), transaction.blobGas()));
    }
  }

  private void warmUp() {
    sender.mark(Flag.WARM);
    for (Transaction.Access access : transaction.accessList()) {
      MutableAccount account = world.account(access.address());
      account.mark(Flag.WARM);
      access.slots().forEach(key -> account.slot(key).warmUp());
    }
  }

  private Message prepareMessage(long gas) {
    Word value = Word.of(transaction.value());
    ByteSlice data = ByteSlice.of(transaction.data().array());
    Address to = transaction.to();
    if (to == null) {
      // The creation increments the nonce of the sender.
      Address created = Address.ofCreate(sender.address, sender.get().nonce());
      return new Message(Kind.CREATE, sender.address, created, created, value, data, gas, 0, false);
    }
    sender.incrementNonce();
    transaction.authorizations().forEach(this::authorize);
    MutableAccount recipient = world.account(to);
    recipient.mark(Flag.WARM);
    MutableAccount delegate = world.delegate(recipient);
    if (delegate != null) {
      delegate.mark(Flag.WARM);
    }
    return new Message(Kind.CALL, sender.address, to, to, value, data, gas, 0, false);
  }

  /** Sets the code of the signer, or skips an authorization that is not valid (EIP-7702). */
  private void authorize(Authorization authorization) {
    BigInteger chainId = authorization.chainId();
    boolean forThisChain =
        chainId.signum() == 0 || chainId.equals(BigInteger.valueOf(block.chainId()));
    if (!forThisChain || authorization.nonce() == TransactionValidator.MAX_NONCE) {
      return;
    }
    Address signer = authorization.authority();
    if (signer == null) {
      return;
    }
    MutableAccount authority = world.account(signer);
    authority.mark(Flag.WARM);
    if (world.isContract(authority) || authority.get().nonce() != authorization.nonce()) {
      return;
    }
    if (authority.exists()) {
      world.addRefund(GasCosts.EXISTING_AUTHORITY_REFUND);
    }
    Address target = authorization.address();
    world.setCode(authority, target.equals(Address.ZERO) ? Code.EMPTY : Code.delegatingTo(target));
    authority.incrementNonce();
  }

  private Done settle(Frame frame, long floorGas) {
    long spent = transaction.gasLimit() - frame.gas;
    long used = Math.max(spent - Math.min(world.refund(), spent / REFUND_QUOTIENT), floorGas);
    sender.credit(times(gasPrice, transaction.gasLimit() - used));
    // Accounts are destroyed after the tip is paid, so a destroyed coinbase loses it.
    BigInteger tip =
        world.account(block.coinbase()).is(Flag.DESTROYED)
            ? BigInteger.ZERO
            : times(gasPrice.subtract(block.baseFee()).max(BigInteger.ZERO), used);
    return new Done(
        requireNonNull(frame.status),
        used,
        Math.max(spent - used, 0),
        frame.output.toData(),
        world.logs(),
        world.changes(tip.signum() > 0),
        tip);
  }

  private static BigInteger times(BigInteger price, long gas) {
    return price.multiply(BigInteger.valueOf(gas));
  }
}
