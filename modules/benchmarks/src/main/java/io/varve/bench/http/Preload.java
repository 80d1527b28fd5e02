package io.varve.bench.http;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.concurrent.TimeUnit;

/** Writes keys, one after the other, before anything is measured. */
final class Preload {
  private static final long RESPONSE_TIMEOUT_MS = TimeUnit.SECONDS.toMillis(60);

  private final Connection connection;
  private final ConnectionStatistics tally;

  /** {@code connection} counts in {@code tally}. */
  Preload(Connection connection, ConnectionStatistics tally) {
    this.connection = connection;
    this.tally = tally;
  }

  /** Writes keys {@code start} to {@code end - 1}; throws if a put is not confirmed. */
  void run(int start, int end) throws IOException {
    try (Selector selector = Selector.open()) {
      for (int key = start; key < end; key++) {
        if (!connection.isOpen()) {
          connection.connect(selector);
        }
        boolean sent = connection.sendForKey(key);
        while (!sent || !connection.receive()) {
          await(selector, sent ? SelectionKey.OP_READ : SelectionKey.OP_WRITE);
          sent = sent || connection.sendRest();
        }
        if (!tally.failures().isEmpty()) {
          throw new IOException("key " + key + " was not written: " + tally.failures());
        }
      }
    } finally {
      connection.close();
    }
  }

  private static void await(Selector selector, int operation) throws IOException {
    for (SelectionKey key : selector.keys()) {
      if (key.isValid()) {
        key.interestOps(operation);
      }
    }
    if (selector.select(_ -> {}, RESPONSE_TIMEOUT_MS) == 0) {
      throw new SocketTimeoutException("no response in " + RESPONSE_TIMEOUT_MS + " ms");
    }
  }
}
