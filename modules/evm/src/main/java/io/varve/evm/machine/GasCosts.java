package io.varve.evm.machine;

import io.varve.evm.model.Fork;
import io.varve.evm.model.Transaction;

/**
 * The prices that depend on operands or on the state. {@link InstructionSet} has the fixed prices.
 */
final class GasCosts {
  static final long TRANSACTION = 21_000;
  static final long CREATION = 32_000;
  static final long DATA_TOKEN = 4;
  static final long DATA_TOKEN_FLOOR = 10;
  static final long LISTED_ADDRESS = 2400;
  static final long LISTED_SLOT = 1900;
  static final long AUTHORIZATION = 25_000;
  static final long EXISTING_AUTHORITY_REFUND = 12_500;

  static final long WARM_ACCESS = 100;
  static final long COLD_ACCOUNT = 2600;
  static final long COLD_SLOT = 2100;
  static final long SLOT_SET = 20_000;
  static final long SLOT_RESET = 2900;
  static final long SLOT_CLEAR_REFUND = 4800;

  static final long CALL_VALUE = 9000;
  static final long CALL_STIPEND = 2300;
  static final long NEW_ACCOUNT = 25_000;
  static final long INIT_CODE_WORD = 2;
  static final long CODE_BYTE = 200;

  static final long COPY_WORD = 3;
  static final long KECCAK_WORD = 6;
  static final long LOG_BYTE = 8;
  static final long EXPONENT_BYTE = 50;

  private GasCosts() {}

  static long words(long bytes) {
    return (bytes + 31) >>> 5;
  }

  static long memory(long words) {
    return 3 * words + words * words / 512;
  }

  /** Returns the maximum gas that a message with {@code gas} may pass to a callee (EIP-150). */
  static long forwardable(long gas) {
    return gas - gas / 64;
  }

  /**
   * The gas that a transaction costs regardless of its code.
   *
   * @param upfront the gas that is charged before the first instruction
   * @param floor the minimum gas that the transaction pays in total (EIP-7623)
   */
  record Intrinsic(long upfront, long floor) {
    static Intrinsic of(Fork fork, Transaction transaction) {
      long tokens = 0;
      for (byte b : transaction.data().array()) {
        tokens += b == 0 ? 1 : 4;
      }
      long gas = TRANSACTION + tokens * DATA_TOKEN;
      if (transaction.to() == null) {
        gas += CREATION + words(transaction.data().length()) * INIT_CODE_WORD;
      }
      for (Transaction.Access access : transaction.accessList()) {
        gas += LISTED_ADDRESS + access.slots().size() * LISTED_SLOT;
      }
      gas += transaction.authorizations().size() * AUTHORIZATION;
      return new Intrinsic(
          gas, fork.isAtLeast(Fork.PRAGUE) ? TRANSACTION + tokens * DATA_TOKEN_FLOOR : 0);
    }

    long minimum() {
      return Math.max(upfront, floor);
    }
  }
}
