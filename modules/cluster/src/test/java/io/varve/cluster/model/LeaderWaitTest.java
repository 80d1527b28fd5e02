package io.varve.cluster.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests for {@link LeaderWait}. */
@Timeout(60)
final class LeaderWaitTest {
  private final CompletableFuture<String> response = new CompletableFuture<>();

  @Test
  void wait_afterAnElection_isOverdueAndPausesLonger() {
    var old = new LeaderWait(System.nanoTime() - Duration.ofSeconds(5).toNanos());
    var young = new LeaderWait(System.nanoTime() + Duration.ofHours(1).toNanos());

    assertThat(old.isOverdue()).isTrue();
    assertThat(old.nextPause()).isGreaterThanOrEqualTo(Duration.ofMillis(250));
    assertThat(young.isOverdue()).isFalse();
    assertThat(young.nextPause()).isEqualTo(LeaderWait.MIN_PAUSE);
  }

  @Test
  void forResponse_lateResponse_isReturned() throws Exception {
    assertThat(LeaderWait.forResponse(response, 0, () -> response.complete("ok"))).isEqualTo("ok");
  }

  @Test
  void forResponse_givenUp_isCancelled() {
    assertThatThrownBy(() -> LeaderWait.forResponse(response, 0, () -> false))
        .isInstanceOf(IOException.class);
    assertThat(response.isCancelled()).isTrue();
  }

  /** Only this type tells a caller that it may send a write again. */
  @Test
  void forResponse_notSent_keepsItsException() {
    response.completeExceptionally(new ConnectException());

    assertThatThrownBy(() -> LeaderWait.forResponse(response, 0, () -> true))
        .isInstanceOf(ConnectException.class);
  }
}
