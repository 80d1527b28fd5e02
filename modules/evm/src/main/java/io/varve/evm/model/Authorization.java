package io.varve.evm.model;

import io.varve.evm.crypto.Secp256k1.Signature;
import java.math.BigInteger;
import java.util.List;
import org.bouncycastle.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The consent of an account to run the code at {@code address} as its own (EIP-7702).
 *
 * @param chainId the chain on which the authorization is valid, or 0 for all chains
 * @param nonce unsigned
 */
public record Authorization(BigInteger chainId, Address address, long nonce, Signature signature) {
  private static final byte MAGIC = 5;

  /** Recovers the account that has signed; null if the signature is invalid. */
  public @Nullable Address authority() {
    return Address.ofSigner(message(chainId, address, nonce), signature);
  }

  static byte[] message(BigInteger chainId, Address address, long nonce) {
    return Arrays.prepend(
        Rlp.list(Rlp.number(chainId), Rlp.address(address), Rlp.number(nonce)), MAGIC);
  }

  byte[] encoded() {
    return Rlp.list(
        Rlp.number(chainId),
        Rlp.address(address),
        Rlp.number(nonce),
        Rlp.number(signature.yParity()),
        Rlp.number(signature.r()),
        Rlp.number(signature.s()));
  }

  static Authorization decode(Rlp item) {
    List<Rlp> fields = item.items(6);
    return new Authorization(
        fields.get(0).asNumber(),
        fields.get(1).asAddress(),
        fields.get(2).asLong(),
        TransactionCodec.signature(fields.listIterator(3)));
  }
}
