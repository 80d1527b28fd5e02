package io.varve.evm.machine.uint256;

import static java.math.BigInteger.ONE;
import static java.math.BigInteger.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.evm.machine.RandomBytecode;
import io.varve.evm.machine.Scenario;
import io.varve.evm.model.Fork;
import io.varve.evm.model.Word;
import io.varve.testing.TestSize;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares each calculation with {@link BigInteger}: {@code -Dvarve.evm.arithmetic.cases=N}. */
@Tag("seeded")
final class ArithmeticTest {
  private static final int CASES = TestSize.of("varve.evm.arithmetic.cases", 2_000, 10_000);
  private static final BigInteger RANGE = ONE.shiftLeft(256);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ADD",
        "MUL",
        "SUB",
        "DIV",
        "SDIV",
        "MOD",
        "SMOD",
        "ADDMOD",
        "MULMOD",
        "EXP",
        "SIGNEXTEND",
        "LT",
        "GT",
        "SLT",
        "SGT",
        "EQ",
        "ISZERO",
        "AND",
        "OR",
        "XOR",
        "NOT",
        "BYTE",
        "SHL",
        "SHR",
        "SAR",
        "CLZ"
      })
  void instruction_agreesWithBigInteger(String name) {
    // The first two divisions leave their remains in the scratch space.
    var scenario =
        new Scenario(
            Fork.OSAKA,
            "MULMOD(-3, -5, -77) MULMOD(-1, -9, 11) MSTORE(0, "
                + name
                + "(CALLDATALOAD(0), CALLDATALOAD(32), CALLDATALOAD(64))) RETURN(0, 32)");
    var random = new Random(name.hashCode());
    for (int i = 0; i < CASES; i++) {
      Word a = RandomBytecode.word(random);
      Word b = i % 50 == 0 ? a : RandomBytecode.word(random);
      Word c = RandomBytecode.word(random);
      scenario.data =
          ByteBuffer.allocate(96).put(a.toBytes()).put(b.toBytes()).put(c.toBytes()).array();

      assertThat(new BigInteger(1, scenario.trace(null).output().array()))
          .as("%s(%s, %s, %s)", name, a, b, c)
          .isEqualTo(
              expected(name, a.toBigInteger(), b.toBigInteger(), c.toBigInteger()).mod(RANGE));
    }
  }

  private static BigInteger expected(String name, BigInteger a, BigInteger b, BigInteger c) {
    int n = a.min(BigInteger.valueOf(256)).intValue();
    return switch (name) {
      case "ADD" -> a.add(b);
      case "MUL" -> a.multiply(b);
      case "SUB" -> a.subtract(b);
      case "DIV" -> b.equals(ZERO) ? ZERO : a.divide(b);
      case "SDIV" -> b.equals(ZERO) ? ZERO : signed(a, 256).divide(signed(b, 256));
      case "MOD" -> b.equals(ZERO) ? ZERO : a.mod(b);
      case "SMOD" -> b.equals(ZERO) ? ZERO : signed(a, 256).remainder(signed(b, 256));
      case "ADDMOD" -> c.equals(ZERO) ? ZERO : a.add(b).mod(c);
      case "MULMOD" -> c.equals(ZERO) ? ZERO : a.multiply(b).mod(c);
      case "EXP" -> a.modPow(b, RANGE);
      case "SIGNEXTEND" -> signed(b, 8 * n + 8);
      case "LT" -> a.compareTo(b) < 0 ? ONE : ZERO;
      case "GT" -> a.compareTo(b) > 0 ? ONE : ZERO;
      case "SLT" -> signed(a, 256).compareTo(signed(b, 256)) < 0 ? ONE : ZERO;
      case "SGT" -> signed(a, 256).compareTo(signed(b, 256)) > 0 ? ONE : ZERO;
      case "EQ" -> a.equals(b) ? ONE : ZERO;
      case "ISZERO" -> a.equals(ZERO) ? ONE : ZERO;
      case "AND" -> a.and(b);
      case "OR" -> a.or(b);
      case "XOR" -> a.xor(b);
      case "NOT" -> a.not();
      case "BYTE" -> b.shiftLeft(8 * n).mod(RANGE).shiftRight(248);
      case "SHL" -> b.shiftLeft(n);
      case "SHR" -> b.shiftRight(n);
      case "SAR" -> signed(b, 256).shiftRight(n);
      case "CLZ" -> BigInteger.valueOf(256L - a.bitLength());
      default -> throw new AssertionError(name);
    };
  }

  private static BigInteger signed(BigInteger number, int bits) {
    BigInteger range = ONE.shiftLeft(bits);
    return number.mod(range).subtract(number.testBit(bits - 1) ? range : ZERO);
  }
}
