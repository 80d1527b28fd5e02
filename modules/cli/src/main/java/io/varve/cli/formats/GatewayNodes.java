package io.varve.cli.formats;

import io.varve.cli.connection.ConnectionSettings;
import io.varve.cli.output.CommandException;
import io.varve.cli.output.ExitCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** Calls the etcd API of Varve's nodes with requests that can be repeated. Not thread-safe. */
final class GatewayNodes implements AutoCloseable {
  /** The number of attempts, which is enough to outlast a change of leader. */
  private static final int ATTEMPTS = 15;

  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  /** How long a request is repeated while the server asks its clients to slow down. */
  private static final Duration MAX_STALL = Duration.ofMinutes(5);

  /** The error with which the etcd API reports a write stall or a rate limit. */
  private static final String STALLED = "etcdserver: too many requests";

  private final List<GatewayClient> nodes = new ArrayList<>();
  private int current;

  GatewayNodes(ConnectionSettings connection) {
    for (var url : connection.urls()) {
      var node = new GatewayClient(url, connection.sslContext(), GatewayClient.TIMEOUT);
      node.authorize(
          () -> Optional.ofNullable(connection.currentToken()).map("Bearer "::concat).orElse(null));
      nodes.add(node);
    }
  }

  /**
   * Sends a request. While the server is unavailable, the request is retried on each of the
   * server's URLs in turn.
   */
  JsonNode post(String path, JsonNode body) {
    return repeat(() -> postOnce(path, body), RETRY_PAUSE, System::nanoTime);
  }

  private JsonNode postOnce(String path, JsonNode body) {
    try {
      return nodes.get(current).post(path, body);
    } catch (CommandException e) {
      current = (current + 1) % nodes.size();
      throw e;
    }
  }

  /** Repeats a request while the server is unavailable or stalled, each up to its own limit. */
  static <T> T repeat(Supplier<T> request, Duration pause, LongSupplier nanoTime) {
    long startNanos = nanoTime.getAsLong();
    int failures = 0;
    while (true) {
      try {
        return request.get();
      } catch (CommandException e) {
        if (String.valueOf(e.getMessage()).contains(STALLED)) {
          if (nanoTime.getAsLong() - startNanos >= MAX_STALL.toNanos()) {
            throw e;
          }
        } else if (e.exitCode() != ExitCode.UNAVAILABLE || ++failures == ATTEMPTS) {
          throw e;
        }
        try {
          Thread.sleep(pause);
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
