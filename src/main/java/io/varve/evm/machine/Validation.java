package io.varve.evm.machine;

import io.varve.evm.machine.Execution.Invalid;
import io.varve.evm.machine.Execution.Reason;
import io.varve.evm.model.Account;
import io.varve.evm.model.Fork;
import io.varve.evm.model.Transaction;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/** Decides whether a transaction may be part of a block. Each check returns null if it may. */
final class Validation {
  /** The nonce that cannot be incremented, 2^64 - 1 (EIP-2681). */
  static final long MAX_NONCE = -1;

  /** The most blobs in a transaction since Osaka (EIP-7594). */
  private static final int MAX_BLOBS = 6;

  private static final int BLOB_HASH_VERSION = 1;

  final Gas.Intrinsic intrinsicGas;
  private final BlockContext block;
  private final Transaction transaction;
  private final boolean simulated;

  Validation(BlockContext block, Transaction transaction, boolean simulated) {
    this.block = block;
    this.transaction = transaction;
    this.simulated = simulated;
    this.intrinsicGas = Gas.Intrinsic.of(block.fork(), transaction);
  }

  @Nullable Invalid checkWithoutState() {
    Invalid invalid = checkForm();
    if (invalid == null) {
      invalid = checkGas();
    }
    if (invalid == null && transaction.type() == Transaction.Type.BLOB) {
      invalid = checkBlobs();
    }
    return invalid;
  }

  private @Nullable Invalid checkForm() {
    Transaction.Type type = transaction.type();
    if ((type == Transaction.Type.BLOB && !block.fork().isAtLeast(Fork.CANCUN))
        || (type == Transaction.Type.SET_CODE && !block.fork().isAtLeast(Fork.PRAGUE))) {
      return Reason.TYPE_NOT_SUPPORTED.because(block.fork() + " has no type " + type);
    }
    boolean forAnyChain =
        transaction.chainId() == 0 && (type == Transaction.Type.LEGACY || simulated);
    if (!forAnyChain && transaction.chainId() != block.chainId()) {
      return Reason.WRONG_CHAIN.because(haveAndWant(transaction.chainId(), block.chainId()));
    }
    if (!simulated && transaction.nonce() == MAX_NONCE) {
      return Reason.NONCE_AT_MAXIMUM.because("the account can send no more transactions");
    }
    if (transaction.to() == null
        && (type == Transaction.Type.BLOB || type == Transaction.Type.SET_CODE)) {
      return Reason.RECIPIENT_MISSING.because("type " + type + " cannot create a contract");
    }
    if (transaction.to() == null && transaction.data().length() > Code.MAX_INIT_BYTES) {
      return Reason.INIT_CODE_TOO_LARGE.because(
          transaction.data().length() + " bytes, limit " + Code.MAX_INIT_BYTES);
    }
    if (type == Transaction.Type.SET_CODE && transaction.authorizations().isEmpty()) {
      return Reason.NO_AUTHORIZATIONS.because("type " + type + " needs an authorization");
    }
    return null;
  }

  private @Nullable Invalid checkGas() {
    long gas = transaction.gasLimit();
    long cap = simulated ? Long.MAX_VALUE : block.maxTransactionGas();
    if (gas < 0 || gas > cap) {
      return Reason.GAS_LIMIT_TOO_HIGH.because(Long.toUnsignedString(gas) + ", limit " + cap);
    }
    if (gas < intrinsicGas.minimum()) {
      return Reason.INTRINSIC_GAS_TOO_LOW.because(haveAndWant(gas, intrinsicGas.minimum()));
    }
    BigInteger feeCap = transaction.maxFeePerGas();
    if (transaction.maxPriorityFeePerGas().compareTo(feeCap) > 0) {
      return Reason.TIP_ABOVE_FEE_CAP.because(transaction.maxPriorityFeePerGas() + " > " + feeCap);
    }
    return checkFee(Reason.FEE_CAP_TOO_LOW, feeCap, block.baseFee());
  }

  private @Nullable Invalid checkBlobs() {
    int count = transaction.blobHashes().size();
    long max =
        block.fork().isAtLeast(Fork.OSAKA)
            ? MAX_BLOBS
            : block.maxBlobGas() / BlockContext.GAS_PER_BLOB;
    if (count == 0 || count > max) {
      return Reason.INVALID_BLOBS.because("have " + count + ", want 1 to " + max);
    }
    if (transaction.blobHashes().stream().anyMatch(hash -> hash.u3() >>> 56 != BLOB_HASH_VERSION)) {
      return Reason.INVALID_BLOBS.because("each must begin with the version 0x01");
    }
    return checkFee(
        Reason.BLOB_FEE_CAP_TOO_LOW, transaction.maxFeePerBlobGas(), block.blobBaseFee());
  }

  private @Nullable Invalid checkFee(Reason reason, BigInteger cap, BigInteger price) {
    boolean waived = simulated && cap.signum() == 0;
    return waived || cap.compareTo(price) >= 0 ? null : reason.because(cap + " < " + price);
  }

  @Nullable Invalid checkSender(World world, LiveAccount sender) {
    Account account = sender.get();
    int order = Long.compareUnsigned(transaction.nonce(), account.nonce());
    if (!simulated && order != 0) {
      Reason reason = order < 0 ? Reason.NONCE_TOO_LOW : Reason.NONCE_TOO_HIGH;
      return reason.because(haveAndWant(transaction.nonce(), account.nonce()));
    }
    if (!simulated && world.isContract(sender)) { // EIP-3607
      return Reason.SENDER_HAS_CODE.because(sender.address + " is a contract");
    }
    BigInteger cost = transaction.maxCost();
    if (account.balance().compareTo(cost) < 0) {
      return Reason.INSUFFICIENT_FUNDS.because(sender.address + " needs " + cost + " wei");
    }
    return null;
  }

  private static String haveAndWant(long have, long want) {
    return "have " + Long.toUnsignedString(have) + ", want " + Long.toUnsignedString(want);
  }
}
