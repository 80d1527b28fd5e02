import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Reads the key "x" in a closed loop, and prints the number of reads. Each client asks one node
 * after the other, so that all nodes get the same share whatever their speed.
 *
 * <pre>java RoundRobinReads.java CLIENTS SECONDS VALUE URL...</pre>
 */
final class RoundRobinReads {
  private static final byte[] REQUEST =
      "GET /v1/kv/x HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

  private static final int TIMEOUT_MS = 30_000;

  public static void main(String[] args) throws Exception {
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.parseLong(args[1]));
    List<URI> nodes = Arrays.stream(args).skip(3).map(URI::create).toList();
    List<Future<Long>> clients = new ArrayList<>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = Integer.parseInt(args[0]); i > 0; i--) {
        clients.add(threads.submit(() -> read(nodes, args[2], endNanos)));
      }
    }
    long reads = 0;
    for (Future<Long> client : clients) {
      reads += client.get();
    }
    System.out.println(reads);
  }

  private static long read(List<URI> nodes, String value, long endNanos) throws IOException {
    List<Socket> connections = new ArrayList<>();
    for (URI node : nodes) {
      connections.add(new Socket(node.getHost(), node.getPort()));
      connections.getLast().setSoTimeout(TIMEOUT_MS);
    }
    byte[] buffer = new byte[4096];
    long reads = 0;
    while (System.nanoTime() - endNanos < 0) {
      Socket connection = connections.get((int) (reads++ % connections.size()));
      connection.getOutputStream().write(REQUEST);
      String response = "";
      while (!response.endsWith(value)) {
        int length = connection.getInputStream().read(buffer);
        response += new String(buffer, 0, Math.max(0, length), StandardCharsets.US_ASCII);
        if (length < 0 || !response.startsWith("HTTP/1.1 200")) {
          throw new IOException("A read has failed: " + response);
        }
      }
    }
    return reads;
  }
}
