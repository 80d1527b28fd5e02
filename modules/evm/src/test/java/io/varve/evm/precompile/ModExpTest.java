package io.varve.evm.precompile;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.evm.model.Fork;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.bouncycastle.util.BigIntegers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ModExpTest {
  private static final ModExp PRAGUE = new ModExp(Fork.PRAGUE);
  private static final ModExp OSAKA = new ModExp(Fork.OSAKA);
  private static final BigInteger HUGE = BigInteger.TWO.pow(255);

  private static PrecompileInput input(
      Number baseBytes, Number exponentBytes, Number modulusBytes, String rest) {
    return PrecompilesTest.view(
        HexFormat.of()
            .parseHex(
                String.format(
                    Locale.ROOT,
                    "%064x%064x%064x%s",
                    baseBytes,
                    exponentBytes,
                    modulusBytes,
                    rest)));
  }

  /** The first four cases are the "nagydani" ones of EIP-2565. */
  @ParameterizedTest
  @CsvSource({
    "64, 1, 02, 200, 500",
    "64, 3, 010001, 341, 2048",
    "256, 1, 03, 341, 2048",
    "1024, 3, 010001, 87381, 524288",
    "32, 32, ff, 1360, 4080",
    "33, 32, ff, 2125, 12750",
    "32, 64, 00, 1365, 8192",
    "32, 33, 01, 1365, 4224",
    "0, 32, ff, 200, 4080"
  })
  void gas_followsTheFork(int bytes, int exponentBytes, String exponent, long prague, long osaka) {
    PrecompileInput input = input(bytes, exponentBytes, bytes, "ff".repeat(bytes) + exponent);
    assertThat(PRAGUE.gas(input)).isEqualTo(prague);
    assertThat(OSAKA.gas(input)).isEqualTo(osaka);
  }

  @Test
  void gas_ofHugeLengths_saturates() {
    for (PrecompileInput input :
        List.of(input(HUGE, 0, 0, ""), input(0, HUGE, 1, ""), input(HUGE, HUGE, HUGE, ""))) {
      assertThat(List.of(PRAGUE.gas(input), OSAKA.gas(input))).containsOnly(Long.MAX_VALUE);
    }
  }

  @Test
  void run_withOnlyAHugeExponent_isCheapBeforeOsaka() {
    assertThat(PRAGUE.gas(input(0, HUGE, 0, "ff"))).isEqualTo(200);
    assertThat(PRAGUE.run(input(0, HUGE, 0, "ff"), () -> {})).isEmpty();
  }

  @Test
  void run_above1024Bytes_failsFromOsakaOn() {
    assertThat(OSAKA.run(input(1024, 1024, 1024, ""), () -> {})).isEqualTo(new byte[1024]);
    for (PrecompileInput input :
        List.of(input(1025, 0, 0, ""), input(0, 1025, 0, ""), input(0, 0, 1025, ""))) {
      assertThat(OSAKA.run(input, () -> {})).isNull();
      assertThat(PRAGUE.run(input, () -> {})).isNotNull();
    }
  }

  @ParameterizedTest
  @CsvSource({"000005, 1", "020001, 0", "020000, 0", "000305, 0", "070105, 2"})
  void run_withZerosAndOnes(String numbers, byte result) {
    assertThat(OSAKA.run(input(1, 1, 1, numbers), () -> {})).containsExactly(result);
  }

  @ParameterizedTest
  @CsvSource({"1, 9, 1", "32, 2, 1", "32, 32, 1", "8, 40000, 3", "1024, 65, 2"})
  void run_inSteps_equalsModPow(int bytes, int exponentBytes, int steps) {
    Random random = new Random(bytes);
    for (int twos : new int[] {0, 1, 4 * bytes, 8 * bytes - 1}) {
      BigInteger base = new BigInteger(8 * bytes, random);
      BigInteger exponent = new BigInteger(8 * exponentBytes, random);
      BigInteger modulus = new BigInteger(8 * bytes - twos, random).setBit(0).shiftLeft(twos);
      PrecompileInput input =
          input(
              bytes,
              exponentBytes,
              bytes,
              hex(base, bytes) + hex(exponent, exponentBytes) + hex(modulus, bytes));
      AtomicInteger checks = new AtomicInteger();
      assertThat(PRAGUE.run(input, checks::incrementAndGet))
          .isEqualTo(BigIntegers.asUnsignedByteArray(bytes, base.modPow(exponent, modulus)));
      assertThat(checks).hasValue(steps);
    }
  }

  private static String hex(BigInteger number, int bytes) {
    return HexFormat.of().formatHex(BigIntegers.asUnsignedByteArray(bytes, number));
  }
}
