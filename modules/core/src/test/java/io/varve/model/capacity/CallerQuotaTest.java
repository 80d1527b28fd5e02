package io.varve.model.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class CallerQuotaTest {
  @Test
  void maxPerCaller_alsoBindsTheAnonymousCaller() {
    var quota = new CallerQuota(100, 2);
    assertThat(quota.roomFor("", 5)).isEqualTo(2);
    assertThat(quota.tryAdd("", 2)).isTrue();
    assertThat(quota.tryAdd("")).isFalse();
    assertThat(quota.tryAdd("other")).isTrue();
  }

  @Test
  void tryAdd_amountBeyondTheShare_takesNothing() {
    var quota = new CallerQuota(100);
    assertThat(quota.tryAdd("greedy", 91)).isFalse();
    assertThat(quota.used()).isZero();
    assertThat(quota.tryAdd("greedy", 90)).isTrue();
    quota.add("greedy", -40);
    assertThat(quota.usedBy("greedy")).isEqualTo(50);
  }
}
