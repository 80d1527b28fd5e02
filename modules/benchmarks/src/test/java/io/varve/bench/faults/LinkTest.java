package io.varve.bench.faults;

import static io.varve.ServerProcess.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

final class LinkTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  /** With its heartbeats passing, a leader that is cut off would go on leading. */
  @Test
  void connection_ofAnUnknownNode_isClosed() throws IOException {
    try (ServerSocket node = new ServerSocket(0, 1, LOOPBACK);
        Link link = new Link(1, node.getLocalPort(), (_, _) -> 0);
        Socket caller = new Socket(LOOPBACK, link.port())) {
      caller.setSoTimeout((int) PATIENCE.toMillis());
      assertThat(caller.getInputStream().read()).isEqualTo(-1);
    }
  }
}
