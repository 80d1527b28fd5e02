package io.varve.bench.evm;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A blocking JSON-RPC client for one thread. It writes HTTP itself, since it shares the processors
 * with the server that it measures.
 */
final class RpcConnection implements AutoCloseable {
  private static final int PATIENCE_MILLIS = 300_000;

  private final URI url;
  private Socket socket;
  private InputStream in;

  RpcConnection(URI url) throws IOException {
    this.url = url;
    connect();
  }

  static String request(int id, String method, Object... parameters) {
    return JsonMapper.shared()
        .writeValueAsString(
            Map.of("jsonrpc", "2.0", "id", id, "method", method, "params", parameters));
  }

  JsonNode call(String method, Object... parameters) throws IOException {
    return JsonMapper.shared().readTree(post(request(1, method, parameters))).required("result");
  }

  /** Sends a request or a batch and returns the response; fails if that has an error. */
  String post(String body) throws IOException {
    String request =
        "POST "
            + url.getPath()
            + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
            + "Content-Length: "
            + body.length()
            + "\r\n\r\n"
            + body;
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    String status = readLine();
    Map<String, String> headers = new HashMap<>();
    for (String line = readLine(); !line.isEmpty(); line = readLine()) {
      String[] parts = line.toLowerCase(Locale.ROOT).split(":", 2);
      headers.put(parts[0], parts[1].strip());
    }
    String length = headers.get("content-length");
    String response = length == null ? readChunks() : read(Integer.parseInt(length));
    if (!status.contains(" 200") || response.contains("\"error\"")) {
      throw new IOException(url + " responded with " + status + ": " + response);
    }
    if ("close".equals(headers.get("connection"))) {
      socket.close();
      connect();
    }
    return response;
  }

  private void connect() throws IOException {
    socket = new Socket(url.getHost(), url.getPort());
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(PATIENCE_MILLIS);
    in = new BufferedInputStream(socket.getInputStream());
  }

  private String readChunks() throws IOException {
    StringBuilder text = new StringBuilder();
    int bytes;
    do {
      bytes = Integer.parseInt(readLine(), 16);
      text.append(read(bytes));
      readLine();
    } while (bytes > 0);
    return text.toString();
  }

  private String read(int bytes) throws IOException {
    return new String(in.readNBytes(bytes), StandardCharsets.US_ASCII);
  }

  private String readLine() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException(url + " closed the connection.");
      }
      line.append((char) next);
    }
    return line.toString().strip();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
