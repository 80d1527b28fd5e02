package io.varve;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A client of a few lines that sends a request again until it has a response. For one thread. */
final class RetryingClient implements AutoCloseable {
  private static final long FIRST_PAUSE_MS = 20;

  /** Pauses grow, because frequent attempts take the processor from a server that starts. */
  private static final long LONGEST_PAUSE_MS = 500;

  private static final Set<String> TRANSIENT =
      Set.of("IDEMPOTENCY_IN_PROGRESS", "TRANSACTION_BUSY");

  private final int port;
  private final Duration patience;
  private @Nullable Socket socket;
  private InputStream responses = InputStream.nullInputStream();

  /** Fails when a request has no response for so long. */
  RetryingClient(int port, Duration patience) {
    this.port = port;
    this.patience = patience;
  }

  /**
   * Sends a request until its response is not a transient error.
   *
   * @param headers whole lines
   */
  RawMessage send(String method, String target, String body, String... headers)
      throws InterruptedException {
    StringBuilder head = new StringBuilder();
    head.append(method).append(' ').append(target).append(" HTTP/1.1\r\nHost: localhost\r\n");
    for (String header : headers) {
      head.append(header).append("\r\n");
    }
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    head.append("Content-Length: ").append(bytes.length).append("\r\n\r\n").append(body);
    long deadline = System.nanoTime() + patience.toNanos();
    long pauseMs = FIRST_PAUSE_MS;
    while (true) {
      RawMessage response = tryOnce(method, head.toString());
      if (response != null) {
        return response;
      }
      if (System.nanoTime() - deadline > 0) {
        throw new AssertionError("no response to " + method + " " + target);
      }
      TimeUnit.MILLISECONDS.sleep(pauseMs);
      pauseMs = Math.min(2 * pauseMs, LONGEST_PAUSE_MS);
    }
  }

  /** Null where it is worth another try. */
  private @Nullable RawMessage tryOnce(String method, String request) {
    try {
      Socket connected = socket;
      if (connected == null) {
        connected = new Socket(InetAddress.getLoopbackAddress(), port);
        socket = connected;
        connected.setTcpNoDelay(true);
        connected.setSoTimeout((int) patience.toMillis());
        responses = new BufferedInputStream(connected.getInputStream());
      }
      connected.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      RawMessage response = RawMessage.readResponse(responses, method);
      if (response == null || response.isLast()) {
        hangUp();
      }
      return response == null || isTransient(response) ? null : response;
    } catch (IOException _) {
      hangUp();
      return null;
    }
  }

  private static boolean isTransient(RawMessage response) throws IOException {
    return response.status() == 429
        || response.status() == 503
        || TRANSIENT.contains(response.code());
  }

  private void hangUp() {
    Socket connected = socket;
    socket = null;
    if (connected != null) {
      try {
        connected.close();
      } catch (IOException _) {
        // It is of no use any more.
      }
    }
  }

  @Override
  public void close() {
    hangUp();
  }
}
