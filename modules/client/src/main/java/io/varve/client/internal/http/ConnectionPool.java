package io.varve.client.internal.http;

import io.varve.client.VarveException;
import io.varve.client.internal.BackgroundThreads;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.apache.hc.client5.http.HttpRoute;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClientBuilder;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManager;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.io.SocketConfig;
import org.apache.hc.core5.http.io.entity.EntityTemplate;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.io.IOCallback;
import org.apache.hc.core5.pool.PoolConcurrencyPolicy;
import org.apache.hc.core5.pool.PoolReusePolicy;
import org.apache.hc.core5.pool.PoolStats;
import org.apache.hc.core5.util.TimeValue;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests over the pooled connections of an Apache HttpClient, without retries, and throws
 * {@link VarveException} if no response arrives. The pool opens a new connection whenever no idle
 * connection is available. Thread-safe.
 */
final class ConnectionPool {
  /**
   * How long an idle connection is kept, which is less than the idle timeouts of common load
   * balancers.
   */
  static final TimeValue MAX_IDLE = TimeValue.ofSeconds(30);

  static final String USER_AGENT = "varve-client";

  /** A connection that has been idle for longer than this is checked before it is reused. */
  static final long TRUSTED_IDLE_NANOS = 1_000_000;

  /**
   * The maximum size of one write, because the JDK copies each write into a native buffer that it
   * then keeps for the thread.
   */
  private static final int WRITE_BYTES = 64 << 10;

  private final Map<String, Endpoint> endpoints = new ConcurrentHashMap<>();
  private final Watchdog watchdog = new Watchdog(this::tick);
  private final Connector connector;
  private final Manager manager;
  private final CloseableHttpClient client;

  private volatile Consumer<Collection<Exchange>> observer = running -> {};
  private volatile boolean isClosed;

  ConnectionPool(Duration connectTimeout, @Nullable SSLContext tls, Connector.Resolver resolver) {
    this.connector = new Connector(connectTimeout, tls, resolver, watchdog);
    this.manager = new Manager(connector);
    this.client =
        HttpClientBuilder.create()
            .setConnectionManager(manager)
            .setRequestExecutor(new RequestExecutor())
            .setRoutePlanner((host, context) -> Exchange.of(context).endpoint().route(context))
            .setKeepAliveStrategy((response, context) -> MAX_IDLE)
            .setUserAgent(USER_AGENT)
            .setDefaultRequestConfig(
                RequestConfig.custom()
                    .setAuthenticationEnabled(false)
                    .setProtocolUpgradeEnabled(false)
                    .build())
            // The default registries take long to load, and would not be used.
            .setDefaultAuthSchemeRegistry(name -> null)
            .setDefaultCookieSpecRegistry(name -> null)
            .disableAuthCaching()
            .disableAutomaticRetries()
            .disableConnectionState()
            .disableContentCompression()
            .disableCookieManagement()
            .disableRedirectHandling()
            .build();
  }

  /** HttpClient's pool, without a limit on the number of connections. */
  private final class Manager extends PoolingHttpClientConnectionManager {
    Manager(Connector connector) {
      super(
          connector,
          PoolConcurrencyPolicy.STRICT,
          PoolReusePolicy.LIFO,
          TimeValue.NEG_ONE_MILLISECOND,
          socket -> new HttpConnection(/* isShared= */ false));
      setMaxTotal(Integer.MAX_VALUE);
      setDefaultMaxPerRoute(Integer.MAX_VALUE);
      setDefaultConnectionConfig(
          ConnectionConfig.custom()
              .setValidateAfterInactivity(TimeValue.ZERO_MILLISECONDS)
              .build());
    }

    /** Closes the pool only with the client. HttpClient also calls this after any {@link Error}. */
    @Override
    public void close(CloseMode mode) {
      if (isClosed) {
        super.close(mode);
      }
    }
  }

  /** Passes the running exchanges to {@code newObserver} once per {@link Watchdog#TICK}. */
  void observe(Consumer<Collection<Exchange>> newObserver) {
    observer = newObserver;
  }

  private boolean tick(Collection<Exchange> running) {
    if (isClosed) {
      return false;
    }
    observer.accept(running);
    manager.closeExpired();
    return size() > 0;
  }

  /** Returns the number of connections, whether idle or in use. */
  int size() {
    PoolStats stats = manager.getTotalStats();
    return stats.getAvailable() + stats.getLeased();
  }

  Endpoint endpoint(String baseUri) {
    Endpoint known = endpoints.get(baseUri);
    return known != null ? known : endpoints.computeIfAbsent(baseUri, Endpoint::new);
  }

  Exchange exchange(Attempt attempt, long deadlineNanos) {
    return new Exchange(attempt, endpoint(attempt.node()), deadlineNanos);
  }

  Watchdog watchdog() {
    return watchdog;
  }

  /** Sends an attempt, and reads all of its response by {@code deadlineNanos}. */
  Response send(Attempt attempt, long deadlineNanos) {
    return open(exchange(attempt, deadlineNanos)).readWhole();
  }

  /** Sends the request of an exchange in another thread, and reads all of its response. */
  CompletableFuture<Response> sendInBackground(Exchange exchange) {
    return CompletableFuture.supplyAsync(
        () -> open(exchange).readWhole(), task -> BackgroundThreads.start("varve-probe", task));
  }

  /** Sends a request, and returns as soon as the response begins. The caller must close it. */
  StreamedResponse open(Exchange exchange) {
    HttpUriRequestBase request = exchange.request();
    Call call = exchange.attempt().call();
    if (call.hasBody() && request.getEntity() == null) {
      byte[] body = call.body().bytes();
      request.setEntity(new EntityTemplate(body.length, null, null, out -> write(body, out)));
    }
    try {
      watchdog.add(exchange);
      if (isClosed) {
        throw new ClosedChannelException();
      }
      ClassicHttpResponse response =
          client.executeOpen(exchange.endpoint().host(), request, exchange.newContext());
      return new StreamedResponse(exchange, response, watchdog);
    } catch (IOException e) {
      watchdog.discard(exchange);
      throw TransportFailures.of(exchange, e);
    } catch (RuntimeException e) {
      // HttpClient's pool throws unchecked exceptions when it is closed.
      boolean isOfConnection = !exchange.isSent() || exchange.isAborted();
      watchdog.discard(exchange);
      throw isOfConnection ? TransportFailures.of(exchange, e) : e;
    } catch (Error e) {
      watchdog.discard(exchange);
      throw e;
    }
  }

  private static void write(byte[] body, OutputStream out) throws IOException {
    for (int offset = 0; offset < body.length; offset += WRITE_BYTES) {
      out.write(body, offset, Math.min(WRITE_BYTES, body.length - offset));
    }
  }

  /**
   * Sends an attempt whose body is written while it is sent. {@code body} is called only if the
   * server asks for the body, and throws a failure of its source as {@link
   * java.io.UncheckedIOException}.
   *
   * @param bytes the length of the body, or -1 if it is unknown
   * @param silence the time limit for each step of the server: asking for the body, reading a
   *     block, and responding
   */
  Response upload(Attempt attempt, long bytes, IOCallback<OutputStream> body, Duration silence) {
    Exchange exchange = exchange(attempt, Watchdog.deadline(silence));
    IOCallback<OutputStream> timedBody =
        out -> {
          watchdog.setTimeout(exchange, Call.NO_TIMEOUT);
          body.execute(timed(out, exchange, silence));
          watchdog.setTimeout(exchange, silence);
        };
    exchange.request().addHeader("Expect", "100-continue");
    exchange.request().setEntity(new EntityTemplate(bytes, null, null, timedBody));
    return open(exchange).readWhole();
  }

  /**
   * Returns a stream that applies a time limit to each write. The time that the source takes
   * between writes is not limited.
   */
  private OutputStream timed(OutputStream target, Exchange exchange, Duration silence) {
    return new FilterOutputStream(target) {
      @Override
      public void write(byte[] block, int offset, int length) throws IOException {
        watchdog.setTimeout(exchange, silence);
        out.write(block, offset, length);
        out.flush();
        watchdog.setTimeout(exchange, Call.NO_TIMEOUT);
      }
    };
  }

  /**
   * Connects outside of the pool, through a tunnel if there is a proxy. The caller must remove the
   * exchange from the {@link #watchdog}.
   */
  void connect(Exchange exchange, HttpConnection connection) throws IOException, HttpException {
    watchdog.add(exchange);
    HttpContext context = exchange.newContext();
    HttpRoute route = exchange.endpoint().route(context);
    HttpHost proxy = route.getProxyHost();
    HttpHost target = route.getTargetHost();
    connector.connect(
        connection,
        proxy == null ? target : proxy,
        null,
        TimeValue.ZERO_MILLISECONDS,
        SocketConfig.DEFAULT,
        context);
    if (proxy != null) {
      var tunnel = new BasicClassicHttpRequest("CONNECT", target, target.toHostString());
      tunnel.setHeader("Host", target.toHostString());
      ClassicHttpResponse unused = RequestExecutor.tunnel(tunnel, connection);
      if (route.isSecure()) {
        connector.upgrade(connection, target, context);
      }
    }
  }

  boolean isClosed() {
    return isClosed;
  }

  /**
   * Closes all connections, which aborts the running calls, and refuses to open new connections.
   */
  void close() {
    isClosed = true;
    watchdog.abortAll();
    manager.close(CloseMode.IMMEDIATE);
  }
}
