package io.varve.cli.formats;

import io.varve.cli.connection.ConnectionSettings;
import io.varve.cli.output.CommandException;
import io.varve.cli.output.ExitCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Calls the etcd API of Varve's nodes with requests that can be repeated. Not thread-safe. */
final class GatewayNodes implements AutoCloseable {
  /** The number of attempts, which is enough to outlast a change of leader or a write stall. */
  private static final int ATTEMPTS = 15;

  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  private final List<GatewayClient> nodes = new ArrayList<>();
  private int current;

  GatewayNodes(ConnectionSettings connection) {
    for (var url : connection.urls()) {
      var node = new GatewayClient(url, connection.sslContext(), GatewayClient.TIMEOUT);
      if (connection.token() != null) {
        node.authorize("Bearer " + connection.token());
      }
      nodes.add(node);
    }
  }

  /**
   * Sends a request. While the server is unavailable, the request is retried on each of the
   * server's URLs in turn.
   */
  JsonNode post(String path, JsonNode body) {
    for (int attempt = 1; ; attempt++) {
      try {
        return nodes.get(current).post(path, body);
      } catch (CommandException e) {
        if (e.exitCode() != ExitCode.UNAVAILABLE || attempt == ATTEMPTS) {
          throw e;
        }
        current = (current + 1) % nodes.size();
        try {
          Thread.sleep(RETRY_PAUSE);
        } catch (InterruptedException _) {
          Thread.currentThread().interrupt();
          throw e;
        }
      }
    }
  }

  @Override
  public void close() {
    nodes.forEach(GatewayClient::close);
  }
}
