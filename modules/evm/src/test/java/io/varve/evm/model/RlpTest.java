package io.varve.evm.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RlpTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 54, 55, 56, 255, 256, 65_535, 65_536})
  void decode_returnsWhatWasEncoded(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);

    assertThat(Rlp.decode(Rlp.list(Rlp.bytes(bytes))).items(1).getFirst().asBytes())
        .isEqualTo(bytes);
  }

  @Test
  void number_isUnsignedAndShortest() {
    byte[] list = Rlp.list(List.of(0L, 127L, 128L, 1024L, -1L), number -> Rlp.number(number));

    assertThat(Data.wrap(list)).hasToString("0xd0807f818082040088ffffffffffffffff");
    assertThat(Rlp.decode(list).asList(Rlp::asLong)).containsExactly(0L, 127L, 128L, 1024L, -1L);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "00",
        "81",
        "8105",
        "820005",
        "0505",
        "b80180",
        "b9",
        "bbffffffff",
        "c0",
        "89010000000000000000"
      })
  void asLong_refusesAllButTheShortestForm(String hex) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Rlp.decode(Data.parse(hex).array()).asLong())
        .withMessageStartingWith("Malformed RLP");
  }
}
