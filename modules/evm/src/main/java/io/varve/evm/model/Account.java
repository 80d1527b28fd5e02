package io.varve.evm.model;

import java.math.BigInteger;

/**
 * An account without its storage.
 *
 * @param nonce unsigned
 * @param balance in wei
 */
public record Account(long nonce, BigInteger balance, Word codeHash) {
  /** The hash of empty code. */
  public static final Word NO_CODE = Word.keccak(new byte[0]);

  public static final Account EMPTY = new Account(0, BigInteger.ZERO, NO_CODE);

  /** Whether the account is empty by EIP-161. */
  public boolean isEmpty() {
    return equals(EMPTY);
  }

  public boolean hasCode() {
    return !codeHash.equals(NO_CODE);
  }
}
