package io.varve.evm.model;

import io.varve.evm.crypto.Keccak;
import io.varve.evm.crypto.Secp256k1;
import java.math.BigInteger;

/** Signs the authorizations of EIP-7702, as a wallet does. */
public final class Authorizations {
  private Authorizations() {}

  /** Returns an authorization by the owner of the private {@code key}. */
  public static Authorization sign(
      BigInteger chainId, Address address, long nonce, BigInteger key) {
    return new Authorization(
        chainId,
        address,
        nonce,
        Secp256k1.sign(Keccak.hash(Authorization.message(chainId, address, nonce)), key));
  }
}
