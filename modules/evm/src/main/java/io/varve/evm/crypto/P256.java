package io.varve.evm.crypto;

import java.math.BigInteger;
import java.util.Arrays;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.crypto.params.ECDomainParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.signers.ECDSASigner;
import org.bouncycastle.math.ec.ECPoint;

/** Verifies ECDSA signatures on NIST P-256 (EIP-7951), with Bouncy Castle. Thread-safe. */
public final class P256 {
  private static final ECDomainParameters CURVE =
      new ECDomainParameters(CustomNamedCurves.getByName("secp256r1"));

  private P256() {}

  /**
   * Whether {@code input} is a valid signature: hash, r, s, and x and y of the key, 32 bytes each.
   */
  public static boolean verify(byte[] input) {
    if (input.length != 160) {
      return false;
    }
    ECPoint key;
    try {
      key = CURVE.getCurve().validatePoint(number(input, 96), number(input, 128));
    } catch (IllegalArgumentException notOnTheCurve) {
      return false;
    }
    ECDSASigner verifier = new ECDSASigner();
    verifier.init(false, new ECPublicKeyParameters(key, CURVE));
    return verifier.verifySignature(Arrays.copyOf(input, 32), number(input, 32), number(input, 64));
  }

  private static BigInteger number(byte[] input, int offset) {
    return new BigInteger(1, input, offset, 32);
  }
}
