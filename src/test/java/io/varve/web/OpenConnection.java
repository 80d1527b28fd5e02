package io.varve.web;

import io.varve.RawMessage;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** A connection whose client sends and reads as slowly as it likes, or leaves without a word. */
public final class OpenConnection implements AutoCloseable {
  private static final int PATIENCE_MS = 60_000;
  private static final int RECEIVE_BYTES = 4 << 10;

  private final Socket socket = new Socket();
  private final InputStream in;

  public OpenConnection(int port) throws IOException {
    socket.setReceiveBufferSize(RECEIVE_BYTES); // a client that does not read takes no more
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), PATIENCE_MS);
    socket.setSoTimeout(PATIENCE_MS);
    socket.setTcpNoDelay(true);
    in = new BufferedInputStream(socket.getInputStream());
  }

  /** Sends these bytes as they are. */
  public void send(String bytes) throws IOException {
    socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
  }

  /** Sends a whole request. */
  public void request(String method, String target, String body) throws IOException {
    begin(method, target, body.length());
    send(body);
  }

  /** Sends the headers of a request with a body of so many bytes. */
  public void begin(String method, String target, int bodyBytes) throws IOException {
    send(
        method
            + " "
            + target
            + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: "
            + bodyBytes
            + "\r\n\r\n");
  }

  /** The next response; null where the server has closed the connection. */
  public @Nullable RawMessage readResponse(String method) throws IOException {
    return RawMessage.readResponse(in, method);
  }

  /** Sends a whole request; its response. */
  public RawMessage exchange(String method, String target, String body) throws IOException {
    request(method, target, body);
    RawMessage response = readResponse(method);
    if (response == null) {
      throw new IOException("the server has closed the connection");
    }
    return response;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
