package io.varve.evm.machine;

import io.varve.evm.model.Address;
import io.varve.evm.model.Word;

/**
 * A call or a creation, sent by a transaction or by a contract.
 *
 * @param caller the result of CALLER
 * @param address the account whose storage and balance the code uses
 * @param codeAddress the account that was called; differs from {@code address} for CALLCODE and
 *     DELEGATECALL
 * @param value the result of CALLVALUE, in wei
 * @param input the call data, or the code that creates a contract
 * @param depth the number of enclosing messages
 * @param isStatic whether changes of the state are forbidden
 */
public record Message(
    Kind kind,
    Address caller,
    Address address,
    Address codeAddress,
    Word value,
    ByteSlice input,
    long gas,
    int depth,
    boolean isStatic) {
  /** The instruction that sends a message. Tracers see SELFDESTRUCT as a message without code. */
  public enum Kind {
    CALL,
    CALLCODE,
    DELEGATECALL,
    STATICCALL,
    CREATE,
    CREATE2,
    SELFDESTRUCT;

    /** Tells whether the message creates a contract. */
    public boolean creates() {
      return this == CREATE || this == CREATE2;
    }
  }
}
