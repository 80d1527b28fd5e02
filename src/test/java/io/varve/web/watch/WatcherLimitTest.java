package io.varve.web.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.model.StoreFailure;
import io.varve.model.api.ErrorCode;
import org.junit.jupiter.api.Test;

/** Tests for {@link WatcherLimit}. */
final class WatcherLimitTest {
  @Test
  void oneCaller_leavesRoomForOthers() {
    var limit = new WatcherLimit(new WatchSettings(20, 20, 1), () -> 0);
    for (int i = 0; i < 18; i++) {
      var _ = limit.acquire("greedy");
    }

    StoreFailure.expect(ErrorCode.TOO_MANY_REQUESTS, () -> limit.acquire("greedy"));
    var _ = limit.acquire("other");

    assertThat(limit.tables().getFirst().used()).isEqualTo(19);
  }
}
