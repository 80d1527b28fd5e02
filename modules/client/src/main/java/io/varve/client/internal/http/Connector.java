package io.varve.client.internal.http;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.hc.client5.http.impl.DefaultSchemePortResolver;
import org.apache.hc.client5.http.io.HttpClientConnectionOperator;
import org.apache.hc.client5.http.io.ManagedHttpClientConnection;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.io.SocketConfig;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.util.TimeValue;
import org.jspecify.annotations.Nullable;

/**
 * Connects the {@link HttpConnection}s of HttpClient's pool. It tries each address of a name until
 * one accepts the connection and has an acceptable certificate. Thread-safe.
 */
final class Connector implements HttpClientConnectionOperator {
  /** How long an address may take to accept a connection while further addresses remain. */
  private static final int NEXT_ADDRESS_MS = 1000;

  private final Duration timeout;
  private final @Nullable SSLContext tls;
  private final Resolver resolver;
  private final Watchdog watchdog;

  /** Finds the addresses of a name. */
  interface Resolver {
    InetAddress[] resolve(String name) throws UnknownHostException;
  }

  /** Creates a connector. If {@code tls} is null, {@code https} uses the JDK's default context. */
  Connector(Duration timeout, @Nullable SSLContext tls, Resolver resolver, Watchdog watchdog) {
    this.timeout = timeout;
    this.tls = tls;
    this.resolver = resolver;
    this.watchdog = watchdog;
  }

  /** Connects to {@code host}, which is the endpoint or a proxy. */
  @Override
  public void connect(
      ManagedHttpClientConnection managed,
      HttpHost host,
      @Nullable InetSocketAddress localAddress,
      TimeValue unusedTimeout,
      SocketConfig config,
      HttpContext context)
      throws IOException {
    Exchange exchange = Exchange.of(context);
    watchdog.limitConnecting(exchange, timeout);
    var connection = (HttpConnection) managed;
    Iterator<InetAddress> addresses =
        exchange.endpoint().order(List.of(resolver.resolve(host.getHostName()))).iterator();
    IOException refusedHandshake = null;
    while (true) {
      var remote = new InetSocketAddress(addresses.next(), portOf(host));
      try {
        connection.connect(exchange, remote, addresses.hasNext() ? NEXT_ADDRESS_MS : 0);
        if (host.getSchemeName().equals("https")) {
          upgrade(connection, host, context);
        }
        return;
      } catch (IOException e) {
        connection.close();
        exchange.avoidConnections();
        // A failed handshake tells the user more than another address on which nothing listens.
        refusedHandshake = e instanceof SSLException ? e : refusedHandshake;
        if (!addresses.hasNext()
            || exchange.isAborted()
            || Thread.currentThread().isInterrupted()) {
          throw Objects.requireNonNullElse(refusedHandshake, e);
        }
      }
    }
  }

  /** Makes the TLS handshake with {@code host}, directly or through a proxy's tunnel. */
  @Override
  public void upgrade(ManagedHttpClientConnection connection, HttpHost host, HttpContext context)
      throws IOException {
    SSLSocketFactory factory =
        tls == null ? (SSLSocketFactory) SSLSocketFactory.getDefault() : tls.getSocketFactory();
    Socket plain = connection.getSocket();
    var secure = (SSLSocket) factory.createSocket(plain, host.getHostName(), portOf(host), true);
    SSLParameters parameters = secure.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    secure.setSSLParameters(parameters);
    secure.startHandshake();
    connection.bind(secure, plain);
  }

  private static int portOf(HttpHost host) {
    return DefaultSchemePortResolver.INSTANCE.resolve(host);
  }
}
