package io.varve.client;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A listening socket, whose connections a test accepts and serves byte by byte. */
public final class RawServer implements AutoCloseable {
  /** The timeout of a test cannot interrupt a socket. */
  private static final int TIMEOUT_MS = 30_000;

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Socket> accepted = new ArrayList<>();

  public RawServer() throws IOException {
    listener.setSoTimeout(TIMEOUT_MS);
  }

  public URI uri() {
    return URI.create("http://127.0.0.1:" + listener.getLocalPort());
  }

  public Socket accept() throws IOException {
    Socket connection = listener.accept();
    connection.setSoTimeout(TIMEOUT_MS);
    accepted.add(connection);
    return connection;
  }

  /** Reads a request up to its body. */
  public static String readHead(Socket connection) throws IOException {
    var head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = connection.getInputStream().read();
      if (next < 0) {
        throw new EOFException();
      }
      head.append((char) next);
    }
    return head.toString();
  }

  /** Sends a response; {@code headers} are lines without their ends. */
  public static void respond(Socket connection, int status, byte[] body, String... headers)
      throws IOException {
    var head =
        new StringBuilder("HTTP/1.1 " + status + " \r\nVarve-Store-Id: 00000000000000aa\r\n");
    for (String header : headers) {
      head.append(header).append("\r\n");
    }
    head.append("Content-Length: ").append(body.length).append("\r\n\r\n");
    connection.getOutputStream().write(head.toString().getBytes(StandardCharsets.US_ASCII));
    connection.getOutputStream().write(body);
  }

  public static void respond(Socket connection, int status, String body, String... headers)
      throws IOException {
    respond(connection, status, body.getBytes(StandardCharsets.UTF_8), headers);
  }

  @Override
  public void close() throws IOException {
    for (Socket connection : accepted) {
      connection.close();
    }
    listener.close();
  }
}
