package io.varve.txn.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.model.LimitErrors;
import io.varve.model.StoreFailure;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/** Tests for {@link StallRetry}, on a clock on which each attempt takes one stall timeout. */
final class StallRetryTest {
  private static final Duration TIMEOUT = Duration.ofMillis(1);

  private long attempts;

  @Test
  void run_whileTheStoreProgresses_keepsTrying() {
    assertThat(run(() -> attempts / 10, LimitErrors.logStall(1))).isEqualTo(100);
  }

  @Test
  void run_afterProgressHasEnded_fails() {
    StoreFailure.expect(
        ErrorCode.WRITE_STALL, () -> run(() -> Math.min(attempts, 30), LimitErrors.logStall(1)));
    assertThat(attempts).isEqualTo(30 + 12);
  }

  @Test
  void run_otherError_isNotRepeated() {
    StoreFailure.expect(
        ErrorCode.DISK_FULL, () -> run(() -> attempts, LimitErrors.diskFull(1, 2, 3)));
    assertThat(attempts).isOne();
  }

  /** Runs a commit that succeeds at its hundredth attempt. */
  private long run(LongSupplier progress, StoreException refusal) {
    return new StallRetry(progress, TIMEOUT, () -> attempts * TIMEOUT.toNanos())
        .run(
            () -> {
              if (++attempts < 100) {
                throw refusal;
              }
              return attempts;
            });
  }
}
