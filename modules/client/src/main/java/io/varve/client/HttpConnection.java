package io.varve.client;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.http.io.HttpClientConnection;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/1.1 connection to a node, implemented with Apache HttpComponents Core. Only one thread at
 * a time may use the connection, but any thread may close it.
 */
final class HttpConnection {
  /*
   * The socket belongs to a channel, so an interrupt ends a read or a write even on a platform
   * thread. The socket has no timeout of its own, because a socket timeout would not cover writes
   * and would cost extra system calls for each read. Instead, ConnectionPool closes a connection
   * whose deadline has passed.
   */

  private static final long EXPIRED = Long.MIN_VALUE;
  private static final int BUFFER_BYTES = 32 << 10;

  /** These limits keep a misbehaving server from filling the heap. */
  private static final Http1Config HTTP =
      Http1Config.custom()
          .setBufferSize(BUFFER_BYTES)
          .setMaxLineLength(64 << 10)
          .setMaxHeaderCount(1000)
          .build();

  private final URI node;
  private final SocketChannel channel;
  private final DefaultBHttpClientConnection http = new DefaultBHttpClientConnection(HTTP);

  /**
   * The deadline, as a value of {@link System#nanoTime}, or {@link #EXPIRED} after the deadline has
   * passed.
   */
  private final AtomicLong deadlineNanos;

  /**
   * The text that precedes the target of each request: the base path or, through a proxy, the base
   * URL.
   */
  private String targetPrefix;

  private long idleSinceNanos;

  /** Creates a connection that is not connected yet. */
  HttpConnection(URI node, long deadlineNanos) throws IOException {
    this.node = node;
    this.channel = SocketChannel.open();
    this.deadlineNanos = new AtomicLong(deadlineNanos);
    this.targetPrefix = node.getRawPath();
  }

  /**
   * Connects, through the HTTP proxy that {@link ProxySelector#getDefault} names, if any.
   *
   * @param tls the context for {@code https}; null for the JDK's default
   */
  void connect(@Nullable SSLContext tls) throws IOException, HttpException {
    boolean isSecure = node.getScheme().equalsIgnoreCase("https");
    int port = node.getPort() >= 0 ? node.getPort() : isSecure ? 443 : 80;
    InetSocketAddress proxy = proxy();
    InetSocketAddress address =
        proxy == null
            ? new InetSocketAddress(node.getHost(), port)
            : new InetSocketAddress(proxy.getHostString(), proxy.getPort());
    channel.socket().setTcpNoDelay(true);
    channel.socket().connect(address);
    if (proxy != null && isSecure) {
      tunnel(node.getHost() + ':' + port);
    } else if (proxy != null) {
      targetPrefix = "http://" + authority() + targetPrefix;
    }
    http.bind(isSecure ? handshake(tls, port) : channel.socket());
  }

  private @Nullable InetSocketAddress proxy() {
    ProxySelector selector = ProxySelector.getDefault();
    List<Proxy> proxies = selector == null ? List.of() : selector.select(node);
    return !proxies.isEmpty() && proxies.get(0).type() == Proxy.Type.HTTP
        ? (InetSocketAddress) proxies.get(0).address()
        : null;
  }

  /** Asks the proxy for a tunnel (RFC 9110, section 9.3.6). */
  private void tunnel(String hostAndPort) throws IOException, HttpException {
    var toProxy = new DefaultBHttpClientConnection(HTTP);
    toProxy.bind(channel.socket());
    var request = new BasicClassicHttpRequest("CONNECT", (String) null);
    request.setPath(hostAndPort);
    request.addHeader("Host", hostAndPort);
    toProxy.sendRequestHeader(request);
    toProxy.flush();
    ClassicHttpResponse response = received(toProxy);
    if (!Response.isSuccess(response.getCode())) {
      throw new IOException("The proxy refused a tunnel with status " + response.getCode() + ".");
    }
  }

  private Socket handshake(@Nullable SSLContext tls, int port) throws IOException {
    SSLSocketFactory factory =
        tls == null ? (SSLSocketFactory) SSLSocketFactory.getDefault() : tls.getSocketFactory();
    String host = node.getHost().replace("[", "").replace("]", "");
    var socket = (SSLSocket) factory.createSocket(channel.socket(), host, port, true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  private String authority() {
    return node.getPort() < 0 ? node.getHost() : node.getHost() + ':' + node.getPort();
  }

  /** Creates the request for an attempt, without a body. */
  ClassicHttpRequest request(Attempt attempt) {
    var request = new BasicClassicHttpRequest(attempt.call().method(), (String) null);
    request.setPath(targetPrefix + attempt.call().target());
    request.addHeader("Host", authority());
    request.addHeader("User-Agent", "varve-client");
    for (Headers.Header header : attempt.credentials().with(attempt.headers()).all()) {
      request.addHeader(header.name(), header.value());
    }
    return request;
  }

  HttpClientConnection http() {
    return http;
  }

  /** Reads the status and the headers of the next response, which may be an interim one. */
  ClassicHttpResponse receive() throws IOException, HttpException {
    return received(http);
  }

  private static ClassicHttpResponse received(HttpClientConnection from)
      throws IOException, HttpException {
    ClassicHttpResponse response = from.receiveResponseHeader();
    if (response == null) {
      throw new EOFException("The connection was closed.");
    }
    return response;
  }

  /**
   * Sets a new deadline. Returns false if the previous deadline has already closed the connection.
   */
  boolean setDeadline(long nanos) {
    long before = deadlineNanos.get();
    return before != EXPIRED && deadlineNanos.compareAndSet(before, nanos);
  }

  /**
   * Returns the nanoseconds until the deadline, or 0 once the deadline has closed the connection.
   */
  long closeIfOverdue(long nowNanos) {
    long deadline = deadlineNanos.get();
    if (deadline != EXPIRED
        && (deadline - nowNanos > 0 || !deadlineNanos.compareAndSet(deadline, EXPIRED))) {
      return Math.max(1, deadline - nowNanos);
    }
    close();
    return 0;
  }

  boolean isExpired() {
    return deadlineNanos.get() == EXPIRED;
  }

  long idleSinceNanos() {
    return idleSinceNanos;
  }

  void becomeIdle(long nowNanos) {
    idleSinceNanos = nowNanos;
  }

  /**
   * Returns whether the server has closed this idle connection, or has sent unexpected data on it.
   */
  boolean isStale() {
    try {
      channel.configureBlocking(false);
      boolean isStale = channel.read(ByteBuffer.allocate(1)) != 0;
      channel.configureBlocking(true);
      return isStale;
    } catch (IOException e) {
      return true;
    }
  }

  /** Closes the connection without waiting. A read or a write in another thread fails. */
  void close() {
    try {
      channel.close();
    } catch (IOException e) {
      // The socket is released even if closing it fails.
    }
  }
}
