package io.varve.client;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** An HTTP proxy for one server, which is the JVM's default for that server until it is closed. */
public final class ForwardProxy extends ProxySelector implements AutoCloseable {
  private final ProxySelector before = ProxySelector.getDefault();
  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<String> firstLines = new CopyOnWriteArrayList<>();
  private final URI target;

  public ForwardProxy(URI target) throws IOException {
    this.target = target;
    Thread.startVirtualThread(this::accept);
    ProxySelector.setDefault(this);
  }

  /** The request line with which each connection began. */
  public List<String> firstLines() {
    return firstLines;
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        Thread.startVirtualThread(() -> serve(client));
      }
    } catch (IOException _) {
      // The proxy is closed.
    }
  }

  private void serve(Socket client) {
    try (client;
        var server = new Socket(target.getHost(), target.getPort())) {
      String head = RawServer.readHead(client);
      firstLines.add(head.lines().findFirst().orElseThrow());
      if (head.startsWith("CONNECT")) {
        client
            .getOutputStream()
            .write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      } else {
        server.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
      }
      Thread.startVirtualThread(() -> copy(server, client));
      copy(client, server);
    } catch (IOException _) {
      // The client sees a broken connection.
    }
  }

  private static void copy(Socket from, Socket to) {
    try {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException _) {
      // One side has closed the connection.
    }
  }

  @Override
  public List<Proxy> select(URI uri) {
    boolean isOurs = uri.getPort() == target.getPort() && uri.getScheme().startsWith("http");
    return isOurs
        ? List.of(new Proxy(Proxy.Type.HTTP, listener.getLocalSocketAddress()))
        : before.select(uri);
  }

  @Override
  public void connectFailed(URI uri, SocketAddress address, IOException failure) {
    before.connectFailed(uri, address, failure);
  }

  @Override
  public void close() throws IOException {
    ProxySelector.setDefault(before);
    listener.close();
  }
}
