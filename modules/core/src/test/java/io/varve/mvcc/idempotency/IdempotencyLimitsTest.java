package io.varve.mvcc.idempotency;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests for {@link IdempotencyLimits}. */
final class IdempotencyLimitsTest {
  @ParameterizedTest
  @CsvSource({"100000, 0, 1024", "1600, 0, 100", "100000, 32, 2", "160, 100000, 10"})
  void defaultMaxBytes_fitsTheDiskAndTheQuota(long diskMb, long quotaMb, long expectedMb) {
    assertThat(IdempotencyLimits.defaultMaxBytes(diskMb << 20, quotaMb << 20))
        .isEqualTo(expectedMb << 20);
  }
}
