package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests for {@link Remote}. */
@Timeout(60)
final class RemoteTest {
  /** The system accepts the connection, and nobody reads from it. */
  @Test
  void get_fromAServerThatIsSilent_fails() throws IOException {
    try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      URI address = URI.create("http://127.0.0.1:" + silent.getLocalPort());
      try (var remote = new Remote(new Connection(address, null), Duration.ofMillis(100))) {
        assertThatThrownBy(() -> remote.get("/v1/status"))
            .isInstanceOf(Failure.class)
            .hasMessage("GET /v1/status got no answer from " + address + " within PT0.1S.");
      }
    }
  }
}
