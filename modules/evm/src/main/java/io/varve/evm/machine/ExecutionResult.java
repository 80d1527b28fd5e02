package io.varve.evm.machine;

import io.varve.evm.model.Data;
import io.varve.evm.model.Log;
import io.varve.evm.model.StateChanges;
import java.math.BigInteger;
import java.util.List;

/** The result of executing a transaction. */
public sealed interface ExecutionResult {
  /**
   * A transaction that cannot be part of the block. It changes nothing and costs nothing.
   *
   * @param message begins with the phrase by which Ethereum's client libraries recognize the reason
   */
  record Invalid(Reason reason, String message) implements ExecutionResult {}

  /**
   * A transaction that ran, successfully or not, and paid for its gas.
   *
   * @param gasUsed the gas that the sender paid for, after the refund
   * @param gasRefunded the gas that the transaction needed to run, but that was refunded
   * @param output the data of RETURN or REVERT; for a successful creation, the deployed code
   * @param changes the accounts and slots that differ from the state before, without the tip
   * @param tip the wei that the caller must add to the balance of the coinbase
   */
  record Done(
      Status status,
      long gasUsed,
      long gasRefunded,
      Data output,
      List<Log> logs,
      StateChanges changes,
      BigInteger tip)
      implements ExecutionResult {
    /** Tells whether the status is {@link Status#SUCCESS}. */
    public boolean succeeded() {
      return status == Status.SUCCESS;
    }
  }

  /** The reason why a transaction is invalid. */
  enum Reason {
    TYPE_NOT_SUPPORTED("transaction type not supported"),
    WRONG_CHAIN("invalid chain id"),
    NONCE_TOO_LOW("nonce too low"),
    NONCE_TOO_HIGH("nonce too high"),
    NONCE_AT_MAXIMUM("nonce has max value"),
    SENDER_HAS_CODE("sender not an eoa"),
    INSUFFICIENT_FUNDS("insufficient funds for gas * price + value"),
    INTRINSIC_GAS_TOO_LOW("intrinsic gas too low"),
    GAS_LIMIT_TOO_HIGH("transaction gas limit too high"),
    FEE_CAP_TOO_LOW("max fee per gas less than block base fee"),
    TIP_ABOVE_FEE_CAP("max priority fee per gas higher than max fee per gas"),
    INIT_CODE_TOO_LARGE("max initcode size exceeded"),
    RECIPIENT_MISSING("missing recipient"),
    INVALID_BLOBS("invalid blob hashes"),
    BLOB_FEE_CAP_TOO_LOW("max fee per blob gas less than block blob gas fee"),
    NO_AUTHORIZATIONS("empty authorization list"),
    PRECOMPILE_UNAVAILABLE("precompile not available");

    private final String phrase;

    Reason(String phrase) {
      this.phrase = phrase;
    }

    Invalid because(String detail) {
      return new Invalid(this, phrase + ": " + detail);
    }
  }

  /**
   * The way in which a message ended. Every status except {@link #SUCCESS} undoes the message's
   * changes.
   */
  enum Status {
    SUCCESS("success"),
    REVERT("execution reverted"),
    OUT_OF_GAS("out of gas"),
    INVALID_OPCODE("invalid opcode"),
    INVALID_JUMP("invalid jump destination"),
    STACK_UNDERFLOW("stack underflow"),
    STACK_OVERFLOW("stack limit reached"),
    WRITE_PROTECTION("write protection"),
    RETURN_DATA_OUT_OF_BOUNDS("return data out of bounds"),
    PRECOMPILE_FAILED("precompiled contract failed"),
    ADDRESS_COLLISION("contract address collision"),
    INIT_CODE_TOO_LARGE("max initcode size exceeded"),
    CODE_TOO_LARGE("max code size exceeded"),
    CODE_STORE_OUT_OF_GAS("contract creation code storage out of gas"),
    INVALID_CODE("invalid code: must not begin with 0xef"),
    CALL_TOO_DEEP("max call depth exceeded"),
    INSUFFICIENT_BALANCE("insufficient balance for transfer"),
    NONCE_OVERFLOW("nonce uint64 overflow");

    private final String description;

    Status(String description) {
      this.description = description;
    }

    /** Returns the phrase by which Ethereum's tools recognize this status. */
    public String description() {
      return description;
    }

    boolean returnsGas() {
      return switch (this) {
        case SUCCESS, REVERT, CALL_TOO_DEEP, INSUFFICIENT_BALANCE, NONCE_OVERFLOW -> true;
        default -> false;
      };
    }
  }
}
