package io.varve.evm.rpc;

import io.varve.testing.AwaitilityDefaults;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A client of JSON-RPC on a WebSocket. Its JSON has single quotes in place of double ones. */
public final class TestSocket implements AutoCloseable {
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private final BlockingQueue<String> messages = new LinkedBlockingQueue<>();
  private final CompletableFuture<Integer> closeCode = new CompletableFuture<>();
  private final WebSocket socket;

  /** Connects to this machine. {@code headers} has names and values in turn. */
  public TestSocket(int port, String path, String... headers) {
    WebSocket.Builder builder = HTTP.newWebSocketBuilder();
    for (int i = 0; i < headers.length; i += 2) {
      builder.header(headers[i], headers[i + 1]);
    }
    socket = builder.buildAsync(URI.create("ws://127.0.0.1:" + port + path), new Receiver()).join();
  }

  /** Returns the status with which the server responds to a handshake. */
  public static int statusOf(int port, String path, String... headers) {
    try (var _ = new TestSocket(port, path, headers)) {
      return 101;
    } catch (CompletionException e) {
      return ((WebSocketHandshakeException) Objects.requireNonNull(e.getCause()))
          .getResponse()
          .statusCode();
    }
  }

  /** Returns a client that takes the next message for the response. */
  public TestRpc rpc() {
    return new TestRpc(
        body -> {
          send(body);
          return next().toString();
        });
  }

  public void send(String text) {
    var _ = socket.sendText(text.replace('\'', '"'), true).exceptionally(_ -> socket).join();
  }

  /** Waits for the next message. */
  public JsonNode next() {
    try {
      String message = messages.poll(AwaitilityDefaults.PATIENCE.toSeconds(), TimeUnit.SECONDS);
      return JsonMapper.shared().readTree(Objects.requireNonNull(message, "No message came."));
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** Waits until the server closes the connection, and returns its code. */
  public int awaitClose() {
    return closeCode.orTimeout(AwaitilityDefaults.PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
  }

  @Override
  public void close() {
    socket.abort();
  }

  private final class Receiver implements WebSocket.Listener {
    private final StringBuilder text = new StringBuilder();

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean isLast) {
      text.append(part);
      if (isLast) {
        messages.add(text.toString());
        text.setLength(0);
      }
      from.request(1);
      return null;
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket from, int code, String reason) {
      closeCode.complete(code);
      return null;
    }

    @Override
    public void onError(WebSocket from, Throwable error) {
      closeCode.completeExceptionally(error);
    }
  }
}
