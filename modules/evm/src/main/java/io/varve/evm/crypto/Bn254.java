package io.varve.evm.crypto;

import static io.varve.evm.crypto.MalformedInputException.require;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.bouncycastle.util.BigIntegers;

/**
 * The curve alt_bn128 of EIP-196 and EIP-197. A number is encoded in 32 bytes, a point of G1 in 64,
 * and the point at infinity as zeros. Not in constant time, since all input is public. Thread-safe.
 */
public final class Bn254 {
  /** The size of a point of G1 followed by a point of G2. */
  public static final int PAIR_BYTES = 192;

  private static final Fp B = Fp.of(3);

  private Bn254() {}

  /**
   * Returns the sum of two points of G1. The input is cut, or padded with zeros, to 128 bytes.
   *
   * @throws MalformedInputException if a point is not on the curve
   */
  public static byte[] add(byte[] input) throws MalformedInputException {
    byte[] padded = Arrays.copyOf(input, 128);
    return encode(g1(padded, 0).plus(g1(padded, 64)));
  }

  /**
   * Returns the product of a point of G1 and a scalar. The input is cut, or padded with zeros, to
   * 96 bytes.
   *
   * @throws MalformedInputException if the point is not on the curve
   */
  public static byte[] multiply(byte[] input) throws MalformedInputException {
    byte[] padded = Arrays.copyOf(input, 96);
    return encode(g1(padded, 0).times(new BigInteger(1, padded, 64, 32)));
  }

  /**
   * Whether the product of the pairings of any number of pairs is one.
   *
   * @param checkDeadline called before each pair, and while they are multiplied
   * @throws MalformedInputException if the length is wrong, or a point is not in its group
   */
  public static boolean pairsToOne(byte[] input, Runnable checkDeadline)
      throws MalformedInputException {
    require(input.length % PAIR_BYTES == 0, "The input is not a list of pairs.");
    List<AtePairing.Pair> pairs = new ArrayList<>();
    for (int at = 0; at < input.length; at += PAIR_BYTES) {
      checkDeadline.run();
      var pair = new AtePairing.Pair(g1(input, at), g2(input, at + 64));
      if (!pair.p().isInfinity() && !pair.q().isInfinity()) {
        pairs.add(pair);
      }
    }
    return AtePairing.finalExponentiation(AtePairing.millerLoop(pairs, checkDeadline))
        .equals(Fp12.ONE);
  }

  private static Point<Fp> g1(byte[] input, int offset) throws MalformedInputException {
    return point(element(input, offset), element(input, offset + 32), B, Fp.ONE);
  }

  /** Reads a point of G2. EIP-197 encodes the imaginary part of a coordinate first. */
  private static Point<Fp2> g2(byte[] input, int offset) throws MalformedInputException {
    Fp2 x = new Fp2(element(input, offset + 32), element(input, offset));
    Fp2 y = new Fp2(element(input, offset + 96), element(input, offset + 64));
    Point<Fp2> point = point(x, y, AtePairing.TWIST_B, Fp2.ONE);
    require(AtePairing.isInG2(point), "A point is not in the subgroup.");
    return point;
  }

  private static <F extends FieldElement<F>> Point<F> point(F x, F y, F b, F one)
      throws MalformedInputException {
    if (x.isZero() && y.isZero()) {
      return new Point<>(x, y, x);
    }
    require(y.squared().equals(x.squared().times(x).plus(b)), "A point is not on the curve.");
    return new Point<>(x, y, one);
  }

  private static Fp element(byte[] input, int offset) throws MalformedInputException {
    BigInteger number = new BigInteger(1, input, offset, 32);
    require(number.compareTo(Fp.MODULUS) < 0, "A number is not in the field.");
    return Fp.of(number);
  }

  private static byte[] encode(Point<Fp> point) {
    byte[] output = new byte[64];
    if (!point.isInfinity()) {
      Fp inverse = point.z().inverse();
      Fp x = point.x().times(inverse.squared());
      Fp y = point.y().times(inverse.squared()).times(inverse);
      BigIntegers.asUnsignedByteArray(x.toBigInteger(), output, 0, 32);
      BigIntegers.asUnsignedByteArray(y.toBigInteger(), output, 32, 32);
    }
    return output;
  }
}
