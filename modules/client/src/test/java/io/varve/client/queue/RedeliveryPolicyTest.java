package io.varve.client.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RedeliveryPolicyTest {
  @Test
  void defaultPolicy_doublesItsDelays() {
    assertThat(
            IntStream.of(1, 2, 9, 10, 1_000)
                .mapToLong(failures -> RedeliveryPolicy.DEFAULT.delay(failures, 0).toSeconds()))
        .containsExactly(1L, 2L, 256L, 300L, 300L);
  }
}
