package io.varve.evm.model;

import io.varve.evm.crypto.Secp256k1.Signature;
import java.math.BigInteger;

/**
 * A transaction with a valid signature, or one that is {@linkplain #isImpersonated impersonated}.
 *
 * @param encoded its bytes as in a block, of which {@code hash} is the hash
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

  /** Whether it was made by {@link Transaction#impersonate}. No valid signature has an s of 0. */
  public boolean isImpersonated() {
    return signature.s().signum() == 0;
  }
}
