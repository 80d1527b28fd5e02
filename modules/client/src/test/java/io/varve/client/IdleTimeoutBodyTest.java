package io.varve.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Flow;
import org.junit.jupiter.api.Test;

/** A body is fetched as it is read, and neither waits nor ends in silence. */
final class IdleTimeoutBodyTest {
  private final IdleTimeoutBody finite = IdleTimeoutBody.finite("GET /x", Duration.ofMillis(1));
  private final IdleTimeoutBody endless = IdleTimeoutBody.endless("GET /x", Duration.ofMillis(1));

  /** Sends buffers for the first requests, as many as it is told. */
  private static final class Connection implements Flow.Subscription {
    private final IdleTimeoutBody body;
    private final int servedRequests;
    private int requests;
    private boolean isCancelled;

    Connection(IdleTimeoutBody body, int servedRequests) {
      this.body = body;
      this.servedRequests = servedRequests;
    }

    @Override
    public void request(long count) {
      assertThat(count).isEqualTo(1);
      requests++;
      if (requests <= servedRequests) {
        body.onNext(List.of(ByteBuffer.allocate(0), ByteBuffer.wrap(new byte[] {1, 2, -1})));
      }
    }

    @Override
    public void cancel() {
      isCancelled = true;
    }
  }

  private static Connection connect(IdleTimeoutBody body, int servedRequests) {
    Connection connection = new Connection(body, servedRequests);
    body.onSubscribe(connection);
    return connection;
  }

  @Test
  void connection_isAskedForMoreWhenSomethingIsTaken() {
    Connection connection = connect(endless, 2);
    assertThat(endless.getBody().toCompletableFuture()).isCompletedWithValue(endless);
    assertThat(connection.requests).isEqualTo(1);
    assertThat(endless.read()).isEqualTo(1);
    byte[] rest = new byte[5];
    assertThat(endless.read(rest, 1, 4)).isEqualTo(2);
    assertThat(rest).containsExactly(0, 2, -1, 0, 0);
    assertThat(connection.requests).isEqualTo(2);
    assertThat(endless.read()).isEqualTo(1);
    assertThat(connection.requests).isEqualTo(3);
  }

  @Test
  void everyEndOfAnEndlessBody_isAnException() {
    Connection connection = connect(endless, 0);
    assertThatThrownBy(endless::read).hasRootCauseMessage("Silent for PT0.001S");
    endless.close();
    assertThat(connection.isCancelled).isTrue();
    assertThatThrownBy(endless::read).isInstanceOf(VarveException.class);
    endless.onError(new IOException("cut"));
    assertThatThrownBy(endless::read).hasRootCauseMessage("cut");

    IdleTimeoutBody ended = IdleTimeoutBody.endless("GET /x", Duration.ofMillis(1));
    ended.onComplete();
    assertThatThrownBy(ended::read).hasRootCauseMessage("The connection was closed.");
  }

  @Test
  void finiteBody_endsOnceItIsWhole() throws IOException {
    Connection connection = connect(finite, 1);
    finite.onNext(List.of());
    finite.onComplete();
    assertThat(finite.readAllBytes()).containsExactly(1, 2, -1);
    assertThat(finite.read()).isEqualTo(-1);
    finite.close();
    assertThat(connection.isCancelled).as("it may serve another request").isFalse();
  }

  @Test
  void finiteBodyThatStops_saysWhatToDo() {
    Connection connection = connect(finite, 1);
    assertThatThrownBy(finite::readAllBytes)
        .isInstanceOf(VarveException.class)
        .hasMessageContaining("incomplete")
        .hasMessageContaining("idleTimeout")
        .hasRootCauseMessage("Silent for PT0.001S");
    finite.close();
    assertThat(connection.isCancelled).isTrue();
    assertThatThrownBy(finite::read).hasRootCauseMessage("The connection was closed.");
  }
}
