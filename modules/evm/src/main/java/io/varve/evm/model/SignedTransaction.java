package io.varve.evm.model;

import io.varve.evm.crypto.Secp256k1.Signature;
import java.math.BigInteger;

/**
 * A transaction that has a valid signature or is {@linkplain #isImpersonated impersonated}.
 *
 * @param encoded the bytes of the transaction as they appear in a block; {@code hash} is their hash
 */
public record SignedTransaction(
    Transaction transaction, Signature signature, Address sender, Word hash, Data encoded) {
  /**
   * Decodes a transaction and recovers its sender. Throws {@link IllegalArgumentException} with the
   * reason.
   */
  public static SignedTransaction decode(byte[] encoded) {
    return TransactionCodec.decode(encoded, null);
  }

  /** Decodes a stored transaction, whose sender was recovered before. */
  public static SignedTransaction decode(byte[] encoded, Address sender) {
    return TransactionCodec.decode(encoded, sender);
  }

  /**
   * Returns the field {@code v}: the parity, with the chain id in a legacy transaction (EIP-155).
   */
  public BigInteger v() {
    return TransactionCodec.v(transaction, signature);
  }

  /**
   * Whether the transaction was made by {@link Transaction#impersonate}. Such a transaction has an
   * s of 0, which no valid signature has.
   */
  public boolean isImpersonated() {
    return signature.s().signum() == 0;
  }
}
