package io.varve.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Ports for servers that must know them, or those of others, before they start.
 *
 * <p>They are below the ports that the system gives to clients, and each process takes them from a
 * range of its own. So a port stays free while its server is down, also when other tests run at the
 * same time.
 */
public final class FreePorts {
  private static final int FIRST = 10_000;
  private static final int END = 30_000;
  private static final int RANGE = 200;

  /** Listens on the first port of the range, which so belongs to this process until it ends. */
  private static final ServerSocket CLAIM = claimRange();

  private static final AtomicInteger TRIED = new AtomicInteger();

  private FreePorts() {}

  /**
   * Ports on loopback that nothing listens on, each a different one, and in a row unless another
   * program has one of them.
   */
  public static List<Integer> find(int count) {
    List<Integer> ports = new ArrayList<>();
    while (ports.size() < count) {
      int port = CLAIM.getLocalPort() + 1 + TRIED.getAndIncrement() % (RANGE - 1);
      try (ServerSocket _ = listen(port)) {
        ports.add(port);
      } catch (IOException _) {
        // Another program listens there.
      }
    }
    return ports;
  }

  private static ServerSocket claimRange() {
    IOException failure = new IOException("every range of ports is taken");
    for (int first = FIRST; first < END; first += RANGE) {
      try {
        return listen(first);
      } catch (IOException e) {
        failure.addSuppressed(e);
      }
    }
    throw new UncheckedIOException(failure);
  }

  private static ServerSocket listen(int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
  }
}
