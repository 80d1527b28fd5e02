package io.varve.evm.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.bouncycastle.math.ec.ECCurve;
import org.bouncycastle.math.ec.ECPoint;
import org.bouncycastle.util.BigIntegers;
import org.junit.jupiter.api.Test;

final class Bn254Test {
  private static final BigInteger P = Fp.MODULUS;
  private static final BigInteger ORDER =
      new BigInteger("30644e72e131a029b85045b68181585d2833e84879b9709143e1f593f0000001", 16);

  /** The twist has so many times the points of G2. */
  private static final BigInteger COFACTOR = P.shiftLeft(1).subtract(ORDER);

  private final Random random = new Random(254);

  @Test
  void field_equalsBigInteger_alsoWhereLimbsCarry() {
    List<BigInteger> numbers = new ArrayList<>();
    BigInteger outOfMontgomery = BigInteger.TWO.pow(260).modInverse(P);
    for (int bit : new int[] {0, 1, 51, 52, 104, 156, 208, 253}) {
      BigInteger power = BigInteger.TWO.pow(bit);
      Stream.of(power, power.subtract(BigInteger.ONE), power.negate(), new BigInteger(256, random))
          .forEach(limbs -> numbers.add(limbs.multiply(outOfMontgomery).mod(P)));
    }
    for (BigInteger a : numbers) {
      assertThat(Fp.of(a).toBigInteger()).isEqualTo(a);
      for (BigInteger b : numbers) {
        assertThat(Fp.of(a).plus(Fp.of(b))).isEqualTo(Fp.of(a.add(b).mod(P)));
        assertThat(Fp.of(a).minus(Fp.of(b))).isEqualTo(Fp.of(a.subtract(b).mod(P)));
        assertThat(Fp.of(a).times(Fp.of(b))).isEqualTo(Fp.of(a.multiply(b).mod(P)));
        assertThat(Fp.sumOfProducts(Fp.of(a), Fp.of(b), Fp.of(b), Fp.of(b)))
            .isEqualTo(Fp.of(a.add(b).multiply(b).mod(P)));
        assertThat(Fp.of(a).minus(Fp.of(b), Fp.of(b)))
            .isEqualTo(Fp.of(a.subtract(b).subtract(b).mod(P)));
        Fp sum = Fp.of(a).plusAsFactor(Fp.of(b));
        assertThat(Fp.sumOfProducts(sum, sum, sum.negatedAsFactor(), sum)).isEqualTo(Fp.ZERO);
        BigInteger nineA = a.multiply(BigInteger.valueOf(9));
        assertThat(Fp.of(a).timesNinePlus(1, Fp.of(b))).isEqualTo(Fp.of(nineA.add(b).mod(P)));
        assertThat(Fp.of(a).timesNinePlus(-1, Fp.of(b))).isEqualTo(Fp.of(nineA.subtract(b).mod(P)));
      }
    }
  }

  @Test
  void group_equalsBouncyCastlesGenericCurve() throws MalformedInputException {
    ECPoint generator =
        new ECCurve.Fp(P, BigInteger.ZERO, BigInteger.valueOf(3), ORDER, BigInteger.ONE)
            .createPoint(BigInteger.ONE, BigInteger.TWO);
    List<BigInteger> scalars =
        List.of(
            BigInteger.ZERO,
            BigInteger.ONE,
            ORDER.subtract(BigInteger.ONE),
            ORDER,
            ORDER.add(BigInteger.TWO),
            BigInteger.TWO.pow(256).subtract(BigInteger.ONE),
            new BigInteger(256, random));
    for (BigInteger a : scalars) {
      ECPoint p = generator.multiply(a);
      for (BigInteger b : scalars) {
        ECPoint q = generator.multiply(b);
        assertThat(Bn254.add(join(p, encode(q)))).isEqualTo(encode(p.add(q)));
        assertThat(Bn254.multiply(join(p, BigIntegers.asUnsignedByteArray(32, b))))
            .isEqualTo(encode(p.multiply(b)));
      }
    }
  }

  @Test
  void add_ofAnInvalidPoint_isRefused() {
    assertThatThrownBy(() -> Bn254.add(new byte[] {1})).hasMessageContaining("not on the curve");
    assertThatThrownBy(() -> Bn254.add(P.toByteArray())).hasMessageContaining("not in the field");
  }

  @Test
  void finalExponentiation_equalsItsDefinition() {
    Fp12 value = new Fp12(new Fp6(fp2(), fp2(), fp2()), new Fp6(fp2(), fp2(), fp2()));
    assertThat(AtePairing.finalExponentiation(value))
        .isEqualTo(power(value, P.pow(12).divide(ORDER)))
        .isNotEqualTo(Fp12.ONE);
  }

  @Test
  void productOfPairings_isBilinear() {
    Point<Fp> p = new Point<>(Fp.ONE, Fp.of(2), Fp.ONE);
    Point<Fp2> q = affine(twistPoint().times(COFACTOR));
    Point<Fp2> sevenQ = affine(q.times(BigInteger.valueOf(7)));

    Fp12 once = pairing(List.of(new AtePairing.Pair(p, q)));

    assertThat(
            pairing(List.of(new AtePairing.Pair(p, sevenQ), new AtePairing.Pair(p, q.negated()))))
        .isEqualTo(power(once, BigInteger.valueOf(6)))
        .isNotEqualTo(Fp12.ONE);
  }

  /** The cofactor has the prime factor 10069. */
  @Test
  void subgroupCheck_equalsItsDefinition() {
    for (int i = 0; i < 5; i++) {
      Point<Fp2> any = twistPoint();
      Point<Fp2> member = affine(any.times(COFACTOR));
      Point<Fp2> small =
          affine(any.times(ORDER.multiply(COFACTOR).divide(BigInteger.valueOf(10_069))));

      assertThat(member.times(ORDER).isInfinity()).isTrue();
      assertThat(Stream.of(member, any, small, affine(member.plus(small))).map(AtePairing::isInG2))
          .containsExactly(true, false, false, false);
    }
  }

  private static Fp12 pairing(List<AtePairing.Pair> pairs) {
    return AtePairing.finalExponentiation(AtePairing.millerLoop(pairs, () -> {}));
  }

  private static Fp12 power(Fp12 base, BigInteger exponent) {
    Fp12 result = Fp12.ONE;
    for (int bit = exponent.bitLength() - 1; bit >= 0; bit--) {
      result = exponent.testBit(bit) ? result.squared().times(base) : result.squared();
    }
    return result;
  }

  private static Point<Fp2> affine(Point<Fp2> point) {
    Fp2 inverse = point.z().inverse();
    return new Point<>(
        point.x().times(inverse.squared()),
        point.y().times(inverse.squared()).times(inverse),
        Fp2.ONE);
  }

  /** Tries square roots as for p = 3 mod 4 (Adj and Rodriguez-Henriquez, 2014, algorithm 9). */
  private Point<Fp2> twistPoint() {
    while (true) {
      Fp2 x = fp2();
      Fp2 square = x.squared().times(x).plus(AtePairing.TWIST_B);
      Fp2 half = square.power(P.shiftRight(2));
      Fp2 y =
          half.squared()
              .times(square)
              .plus(Fp2.ONE)
              .power(P.shiftRight(1))
              .times(half)
              .times(square);
      if (y.squared().equals(square)) {
        return new Point<>(x, y, Fp2.ONE);
      }
    }
  }

  private Fp2 fp2() {
    return new Fp2(Fp.of(new BigInteger(253, random)), Fp.of(new BigInteger(253, random)));
  }

  private static byte[] join(ECPoint point, byte[] rest) {
    return ByteBuffer.allocate(128).put(encode(point)).put(rest).array();
  }

  private static byte[] encode(ECPoint point) {
    return Arrays.copyOfRange(point.getEncoded(false), 1, 65);
  }
}
