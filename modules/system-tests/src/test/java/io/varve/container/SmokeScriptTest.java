package io.varve.container;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Runs the script of {@code helm test} against a server that fails. */
final class SmokeScriptTest {
  private final List<String> methods = new CopyOnWriteArrayList<>();

  @Test
  void firstConnectionFails_connectsAgainButRepeatsNoWrite() throws Exception {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    HttpServer server = HttpServer.create(address, 0, "/", this::respondOnlyToSecondRequest);
    server.start();
    try {
      String url = "http://localhost:" + server.getAddress().getPort();

      int status =
          new ProcessBuilder("bash", "packaging/image/bin/smoke-test", url).start().waitFor();

      assertThat(methods).containsExactly("GET", "GET", "PUT");
      assertThat(status).isNotZero();
    } finally {
      server.stop(0);
    }
  }

  private void respondOnlyToSecondRequest(HttpExchange exchange) throws IOException {
    try (exchange) {
      methods.add(exchange.getRequestMethod());
      if (methods.size() == 2) {
        exchange.sendResponseHeaders(200, -1);
      }
    }
  }
}
