package io.varve.client;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;
import org.apache.hc.core5.http.HttpException;
import org.jspecify.annotations.Nullable;

/**
 * The connection pool of a client. The pool opens a new connection whenever no idle connection is
 * available. A watchdog thread closes each connection whose deadline has passed, and ends when no
 * connections are left. Thread-safe.
 */
final class ConnectionPool {
  /**
   * How long an idle connection is kept, which is less than the idle timeouts of common load
   * balancers.
   */
  private static final Duration MAX_IDLE = Duration.ofSeconds(30);

  /** A connection that has been idle for longer than this is checked before it is reused. */
  static final long TRUSTED_IDLE_NANOS = 1_000_000;

  private static final long LONGEST_SLEEP_NANOS = 1_000_000_000;

  /**
   * The upper limit for timeouts. It is over a hundred years, but does not overflow when it is
   * added to a time.
   */
  private static final long LONGEST_TIMEOUT_NANOS = 1L << 62;

  private final Duration connectTimeout;
  private final @Nullable SSLContext tls;
  private final Set<HttpConnection> open = ConcurrentHashMap.newKeySet();
  private final Map<String, Node> nodes = new ConcurrentHashMap<>();

  /**
   * The watchdog thread, or null while there is no connection. Written only while this object is
   * locked.
   */
  private volatile @Nullable Thread watchdog;

  /** The latest time at which the watchdog next checks all deadlines. */
  private volatile long wakeNanos;

  private volatile boolean isClosed;

  /** A node and its idle connections, most recently used first. */
  private record Node(URI uri, Deque<HttpConnection> idle) {}

  ConnectionPool(Duration connectTimeout, @Nullable SSLContext tls) {
    this.connectTimeout = connectTimeout;
    this.tls = tls;
  }

  /** Returns the time, by {@link System#nanoTime}, at which {@code timeout} from now has passed. */
  static long deadline(Duration timeout) {
    return System.nanoTime()
        + Math.min(TimeUnit.NANOSECONDS.convert(timeout), LONGEST_TIMEOUT_NANOS);
  }

  /**
   * Returns a connection that the watchdog closes at {@code deadlineNanos}. The caller must release
   * or discard the connection.
   *
   * @throws ConnectException if no connection can be made, which means that nothing was sent; the
   *     cause gives the reason
   */
  HttpConnection lease(String baseUri, long deadlineNanos) throws ConnectException {
    Node node = node(baseUri);
    for (HttpConnection idle = node.idle.pollFirst(); idle != null; idle = node.idle.pollFirst()) {
      boolean isRecent = System.nanoTime() - idle.idleSinceNanos() < TRUSTED_IDLE_NANOS;
      if (setDeadline(idle, deadlineNanos) && (isRecent || !idle.isStale())) {
        return idle;
      }
      discard(idle);
    }
    return connect(node.uri, deadlineNanos);
  }

  private Node node(String baseUri) {
    Node known = nodes.get(baseUri);
    return known != null
        ? known
        : nodes.computeIfAbsent(
            baseUri, uri -> new Node(URI.create(uri), new ConcurrentLinkedDeque<>()));
  }

  private HttpConnection connect(URI node, long deadlineNanos) throws ConnectException {
    long connectedNanos = deadline(connectTimeout);
    long firstNanos = connectedNanos - deadlineNanos < 0 ? connectedNanos : deadlineNanos;
    HttpConnection connection = null;
    try {
      connection = new HttpConnection(node, firstNanos);
      watch(connection);
      connection.connect(tls);
      if (!setDeadline(connection, deadlineNanos)) {
        throw new ClosedChannelException();
      }
      return connection;
    } catch (IOException | HttpException | RuntimeException e) {
      var failure = new ConnectException("Cannot connect to " + node.getHost() + ".");
      failure.initCause(connection == null ? e : fail(connection, e));
      throw failure;
    }
  }

  private synchronized void watch(HttpConnection connection) throws IOException {
    if (isClosed) {
      throw new ClosedChannelException();
    }
    open.add(connection);
    if (watchdog == null) {
      Thread started = BackgroundThreads.createPlatform("varve-timeouts", this::closeOverdue);
      watchdog = started;
      started.start();
    } else {
      LockSupport.unpark(watchdog);
    }
  }

  /**
   * Sets a new deadline for a connection. Returns false if the previous deadline has already closed
   * the connection.
   */
  boolean setDeadline(HttpConnection connection, long deadlineNanos) {
    boolean isSet = connection.setDeadline(deadlineNanos);
    if (deadlineNanos - wakeNanos < 0) {
      LockSupport.unpark(watchdog);
    }
    return isSet;
  }

  private void closeOverdue() {
    while (hasConnections()) {
      long nowNanos = System.nanoTime();
      // This is set before the loop, so that a deadline which changes after the loop has passed its
      // connection still wakes this thread.
      wakeNanos = nowNanos + LONGEST_SLEEP_NANOS;
      long sleepNanos = LONGEST_SLEEP_NANOS;
      for (Iterator<HttpConnection> each = open.iterator(); each.hasNext(); ) {
        long leftNanos = each.next().closeIfOverdue(nowNanos);
        if (leftNanos > 0) {
          sleepNanos = Math.min(sleepNanos, leftNanos);
        } else {
          each.remove();
        }
      }
      nodes.values().forEach(node -> node.idle.removeIf(HttpConnection::isExpired));
      LockSupport.parkNanos(sleepNanos);
      boolean unused = Thread.interrupted(); // an interrupt would end every later pause
    }
  }

  private synchronized boolean hasConnections() {
    if (open.isEmpty()) {
      watchdog = null;
    }
    return !open.isEmpty();
  }

  /** Takes back a connection whose response was read to its end. */
  void release(String baseUri, HttpConnection connection) {
    long nowNanos = System.nanoTime();
    connection.becomeIdle(nowNanos);
    if (connection.setDeadline(nowNanos + MAX_IDLE.toNanos())) {
      node(baseUri).idle.addFirst(connection);
    }
  }

  void discard(HttpConnection connection) {
    connection.close();
    open.remove(connection);
  }

  /**
   * Discards a failed connection, and returns the reason for the failure: a timeout exception if
   * the deadline has passed, and otherwise {@code failure}.
   */
  Exception fail(HttpConnection connection, Exception failure) {
    discard(connection);
    return connection.isExpired() ? new SocketTimeoutException("The call has timed out.") : failure;
  }

  boolean isClosed() {
    return isClosed;
  }

  /**
   * Closes all connections, which aborts the running calls, and refuses to open new connections.
   */
  synchronized void close() {
    isClosed = true;
    open.forEach(this::discard);
    LockSupport.unpark(watchdog);
  }
}
