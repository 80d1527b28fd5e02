package io.varve.evm.crypto;

import java.math.BigInteger;
import java.util.Arrays;
import org.bouncycastle.asn1.x9.X9ECParameters;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.crypto.signers.HMacDSAKCalculator;
import org.bouncycastle.math.ec.ECAlgorithms;
import org.bouncycastle.math.ec.ECPoint;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;
import org.bouncycastle.util.BigIntegers;
import org.jspecify.annotations.Nullable;

/** ECDSA on secp256k1, with recovery of the public key (SEC 1, section 4.1). Thread-safe. */
public final class Secp256k1 {
  private static final X9ECParameters CURVE = CustomNamedCurves.getByName("secp256k1");

  /** The order of the group. */
  public static final BigInteger ORDER = CURVE.getN();

  private static final BigInteger HALF_ORDER = ORDER.shiftRight(1);

  private Secp256k1() {}

  /** A signature as it was received; it need not be valid. */
  public record Signature(int yParity, BigInteger r, BigInteger s) {
    /** Whether {@code s} is in the lower half, as EIP-2 requires of transactions. */
    public boolean isLow() {
      return s.compareTo(HALF_ORDER) <= 0;
    }
  }

  /**
   * Returns the public key that signed {@code hash}, 64 bytes, or null if there is none. Uses
   * libsecp256k1 on Linux, and the slower Bouncy Castle elsewhere.
   *
   * @throws IllegalArgumentException if the hash does not have 32 bytes
   */
  public static byte @Nullable [] recover(byte[] hash, Signature signature) {
    if (hash.length != 32) {
      throw new IllegalArgumentException("A hash has 32 bytes, not " + hash.length + ".");
    }
    if (signature.yParity() >>> 1 != 0 || !isScalar(signature.r()) || !isScalar(signature.s())) {
      return null;
    }
    NativeSecp256k1 library = NativeSecp256k1.INSTANCE;
    return library == null ? recoverInJava(hash, signature) : library.recover(hash, signature);
  }

  /** Recovers with Bouncy Castle from a signature whose parts are in range. */
  static byte @Nullable [] recoverInJava(byte[] hash, Signature signature) {
    byte[] compressed = BigIntegers.asUnsignedByteArray(33, signature.r());
    compressed[0] = (byte) (2 + signature.yParity());
    ECPoint point;
    try {
      point = CURVE.getCurve().decodePoint(compressed);
    } catch (IllegalArgumentException notOnTheCurve) {
      return null;
    }
    BigInteger inverse = BigIntegers.modOddInverseVar(ORDER, signature.r());
    ECPoint key =
        ECAlgorithms.sumOfTwoMultiplies(
            CURVE.getG(),
            new BigInteger(1, hash).negate().multiply(inverse).mod(ORDER),
            point,
            signature.s().multiply(inverse).mod(ORDER));
    return key.isInfinity() ? null : coordinates(key);
  }

  /**
   * Signs {@code hash} by RFC 6979. The method does not run in constant time, so use it only with
   * keys that are not secret.
   */
  public static Signature sign(byte[] hash, BigInteger key) {
    HMacDSAKCalculator nonces = new HMacDSAKCalculator(new SHA256Digest());
    nonces.init(ORDER, key, hash);
    BigInteger k = nonces.nextK();
    ECPoint point = timesGenerator(k);
    BigInteger r = point.getAffineXCoord().toBigInteger().mod(ORDER);
    BigInteger s =
        BigIntegers.modOddInverse(ORDER, k)
            .multiply(new BigInteger(1, hash).add(r.multiply(key)))
            .mod(ORDER);
    Signature signature = new Signature(point.getAffineYCoord().testBitZero() ? 1 : 0, r, s);
    return signature.isLow()
        ? signature
        : new Signature(1 - signature.yParity(), r, ORDER.subtract(s));
  }

  /** Returns the public key for a private key: both coordinates, 64 bytes. */
  public static byte[] publicKey(BigInteger key) {
    return coordinates(timesGenerator(key));
  }

  private static ECPoint timesGenerator(BigInteger scalar) {
    return new FixedPointCombMultiplier().multiply(CURVE.getG(), scalar).normalize();
  }

  private static byte[] coordinates(ECPoint point) {
    return Arrays.copyOfRange(point.getEncoded(false), 1, 65);
  }

  private static boolean isScalar(BigInteger number) {
    return number.signum() > 0 && number.compareTo(ORDER) < 0;
  }
}
