package io.varve.evm.machine;

import io.varve.evm.machine.ExecutionResult.Invalid;
import io.varve.evm.machine.ExecutionResult.Reason;
import io.varve.evm.model.Account;
import io.varve.evm.model.Fork;
import io.varve.evm.model.Transaction;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides whether a transaction may be part of a block. All violations are collected, because the
 * rules do not define an order for the checks.
 */
final class TransactionValidator {
  /** The nonce that cannot be incremented, 2^64 - 1 (EIP-2681). */
  static final long MAX_NONCE = -1;

  /** The maximum number of blobs in a transaction since Osaka (EIP-7594). */
  private static final int MAX_BLOBS = 6;

  private static final int BLOB_HASH_VERSION = 1;

  final GasCosts.Intrinsic intrinsicGas;
  private final BlockContext block;
  private final Transaction transaction;
  private final boolean simulated;
  private final boolean allowsContractAsSender;
  private final List<Invalid> faults = new ArrayList<>();

  TransactionValidator(BlockContext block, Transaction transaction, Evm.Mode mode) {
    this.block = block;
    this.transaction = transaction;
    this.simulated = mode == Evm.Mode.SIMULATED;
    this.allowsContractAsSender = mode != Evm.Mode.SIGNED;
    this.intrinsicGas = GasCosts.Intrinsic.of(block.fork(), transaction);
  }

  /** Returns the faults that the checks have found so far. */
  List<Invalid> faults() {
    return faults;
  }

  void checkWithoutState() {
    checkForm();
    checkGas();
    if (transaction.type() == Transaction.Type.BLOB) {
      checkBlobs();
    }
  }

  private void checkForm() {
    Transaction.Type type = transaction.type();
    if ((type == Transaction.Type.BLOB && !block.fork().isAtLeast(Fork.CANCUN))
        || (type == Transaction.Type.SET_CODE && !block.fork().isAtLeast(Fork.PRAGUE))) {
      faults.add(Reason.TYPE_NOT_SUPPORTED.because(block.fork() + " has no type " + type));
    }
    boolean forAnyChain =
        transaction.chainId() == 0 && (type == Transaction.Type.LEGACY || simulated);
    if (!forAnyChain && transaction.chainId() != block.chainId()) {
      faults.add(Reason.WRONG_CHAIN.because(haveAndWant(transaction.chainId(), block.chainId())));
    }
    if (!simulated && transaction.nonce() == MAX_NONCE) {
      faults.add(Reason.NONCE_AT_MAXIMUM.because("the account can send no more transactions"));
    }
    if (transaction.to() == null
        && (type == Transaction.Type.BLOB || type == Transaction.Type.SET_CODE)) {
      faults.add(Reason.RECIPIENT_MISSING.because("type " + type + " cannot create a contract"));
    }
    if (transaction.to() == null && transaction.data().length() > Code.MAX_INIT_BYTES) {
      faults.add(
          Reason.INIT_CODE_TOO_LARGE.because(
              transaction.data().length() + " bytes, limit " + Code.MAX_INIT_BYTES));
    }
    if (type == Transaction.Type.SET_CODE && transaction.authorizations().isEmpty()) {
      faults.add(Reason.NO_AUTHORIZATIONS.because("type " + type + " needs an authorization"));
    }
  }

  private void checkGas() {
    long gas = transaction.gasLimit();
    long cap = simulated ? Long.MAX_VALUE : block.maxTransactionGas();
    if (gas < 0 || gas > cap) {
      String limit = cap == block.gasLimit() ? "the gas limit of a block" : "the cap of EIP-7825";
      faults.add(
          Reason.GAS_LIMIT_TOO_HIGH.because(
              Long.toUnsignedString(gas)
                  + ", limit "
                  + cap
                  + (simulated ? "" : " (" + limit + ")")));
    }
    if (Long.compareUnsigned(gas, intrinsicGas.minimum()) < 0) {
      faults.add(Reason.INTRINSIC_GAS_TOO_LOW.because(haveAndWant(gas, intrinsicGas.minimum())));
    }
    BigInteger feeCap = transaction.maxFeePerGas();
    if (transaction.maxPriorityFeePerGas().compareTo(feeCap) > 0) {
      faults.add(
          Reason.TIP_ABOVE_FEE_CAP.because(transaction.maxPriorityFeePerGas() + " > " + feeCap));
    }
    checkFee(Reason.FEE_CAP_TOO_LOW, feeCap, block.baseFee());
  }

  private void checkBlobs() {
    int count = transaction.blobHashes().size();
    long max =
        block.fork().isAtLeast(Fork.OSAKA)
            ? MAX_BLOBS
            : block.maxBlobGas() / BlockContext.GAS_PER_BLOB;
    if (count == 0 || count > max) {
      faults.add(Reason.INVALID_BLOBS.because("have " + count + ", want 1 to " + max));
    }
    if (transaction.blobHashes().stream().anyMatch(hash -> hash.u3() >>> 56 != BLOB_HASH_VERSION)) {
      faults.add(Reason.INVALID_BLOBS.because("each must begin with the version 0x01"));
    }
    checkFee(Reason.BLOB_FEE_CAP_TOO_LOW, transaction.maxFeePerBlobGas(), block.blobBaseFee());
  }

  private void checkFee(Reason reason, BigInteger cap, BigInteger price) {
    boolean waived = simulated && cap.signum() == 0;
    if (!waived && cap.compareTo(price) < 0) {
      faults.add(reason.because(cap + " < " + price));
    }
  }

  void checkSender(JournaledState world, MutableAccount sender) {
    Account account = sender.get();
    int order = Long.compareUnsigned(transaction.nonce(), account.nonce());
    if (!simulated && order != 0) {
      Reason reason = order < 0 ? Reason.NONCE_TOO_LOW : Reason.NONCE_TOO_HIGH;
      faults.add(reason.because(haveAndWant(transaction.nonce(), account.nonce())));
    }
    if (!allowsContractAsSender && world.isContract(sender)) { // EIP-3607
      faults.add(Reason.SENDER_HAS_CODE.because(sender.address + " is a contract"));
    }
    BigInteger cost = transaction.maxCost();
    if (account.balance().compareTo(cost) < 0) {
      faults.add(Reason.INSUFFICIENT_FUNDS.because(sender.address + " needs " + cost + " wei"));
    }
  }

  private static String haveAndWant(long have, long want) {
    return "have " + Long.toUnsignedString(have) + ", want " + Long.toUnsignedString(want);
  }
}
