package io.varve.cluster.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests for the comparison of entries in {@link DivergenceCheck}. */
final class DivergenceCheckTest {
  @ParameterizedTest
  @CsvSource({
    "1,9,false",
    "1,10,true",
    "1,11,true",
    "2,9,false",
    "2,10,false",
    "2,11,false",
    "3,9,true",
    "3,10,true",
    "3,11,false"
  })
  void entries_contradict_ifTheirTermsWouldDecrease(long term, long index, boolean expected) {
    assertThat(DivergenceCheck.contradict(TermIndex.valueOf(2, 10), TermIndex.valueOf(term, index)))
        .isEqualTo(expected);
  }
}
