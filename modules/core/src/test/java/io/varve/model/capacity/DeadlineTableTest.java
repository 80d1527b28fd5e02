package io.varve.model.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class DeadlineTableTest {
  /** The clock may be anywhere, also just before it overflows. */
  private final AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 1_000_000_000L);

  private final DeadlineTable<Long> deadlines =
      new DeadlineTable<>(new CallerQuota(10), nanos::get);

  private void pass(Duration time) {
    nanos.addAndGet(time.toNanos());
  }

  private void start(long id, long ttlSeconds) {
    deadlines.start(id, "", Duration.ofSeconds(ttlSeconds), Duration.ofSeconds(ttlSeconds));
  }

  @Test
  void lease_takesOnePlace_untilItIsRemoved() {
    start(1, 5);
    var _ = deadlines.renew(1L);
    assertThat(deadlines.quota().usedBy("")).isOne();
    deadlines.remove(1L);
    assertThat(deadlines.quota().used()).isZero();
  }

  @Test
  void lease_notRenewed_expiresOnlyAfterItsFullTtl() {
    pass(Duration.ofNanos(999_999));
    start(1, 5);

    pass(Duration.ofSeconds(5).minusNanos(1));
    assertThat(deadlines.overdue(10)).isEmpty();

    pass(Duration.ofNanos(1));
    assertThat(deadlines.overdue(10)).containsExactly(1L);
  }

  @Test
  void renew_liveLease_restartsTheFullTtl() {
    start(1, 5);
    start(2, 6);
    pass(Duration.ofSeconds(4));

    assertThat(deadlines.renew(1L)).hasSeconds(5);

    pass(Duration.ofSeconds(4));
    assertThat(deadlines.overdue(10)).containsExactly(2L);
    assertThat(deadlines.ids()).containsExactly(2L, 1L);
  }

  /** Its revocation may be under way. */
  @Test
  void renew_overdueLease_isRefused() {
    start(1, 5);
    pass(Duration.ofSeconds(6));

    assertThat(deadlines.renew(1L)).isZero();
    assertThat(deadlines.isOverdue(1L)).isTrue();
  }

  @Test
  void deadline_longestTtl_doesNotOverflow() {
    pass(Duration.ofDays(3650));
    start(1, 9_000_000_000L);

    assertThat(deadlines.overdue(10)).isEmpty();
  }
}
