package io.varve.client.internal.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.jspecify.annotations.Nullable;

/**
 * One request and its response, from the search for a connection to the end of the body. One thread
 * sends and reads, while other threads may observe and abort the exchange.
 */
final class Exchange {
  /*
   * Sockets have no timeouts of their own, because a socket timeout would not cover writes and
   * would cost extra system calls for each read. Instead, an abort closes the socket's channel,
   * which ends any blocked operation. The pool may give the connection to another exchange as soon
   * as the body is read, so the connection is detached first, under the lock that an abort takes.
   */
  private static final String ATTRIBUTE = Exchange.class.getName();

  private final Attempt attempt;
  private final Endpoint endpoint;

  private final AtomicInteger silentTicks = new AtomicInteger();

  private volatile long deadlineNanos;
  private volatile @Nullable Long connectDeadlineNanos;
  private volatile boolean isWaiting = true;
  private volatile boolean isSent;
  private volatile @Nullable String responder;

  @GuardedBy("this")
  private @Nullable HttpUriRequestBase request;

  @GuardedBy("this")
  private @Nullable Carrier connection;

  @GuardedBy("this")
  private @Nullable InetAddress address;

  @GuardedBy("this")
  private @Nullable IOException abortReason;

  /** The connection of an exchange, or its place on a connection that calls share. */
  interface Carrier {
    /** Ends the wait of the exchange. */
    void close();

    /** Keeps later exchanges off the connection. */
    void retire();
  }

  Exchange(Attempt attempt, Endpoint endpoint, long deadlineNanos) {
    this.attempt = attempt;
    this.endpoint = endpoint;
    this.deadlineNanos = deadlineNanos;
  }

  /** Creates the context in which HttpClient passes this exchange to its callbacks. */
  HttpContext newContext() {
    HttpContext context = HttpClientContext.create();
    context.setAttribute(ATTRIBUTE, this);
    return context;
  }

  static Exchange of(HttpContext context) {
    return (Exchange) context.getAttribute(ATTRIBUTE);
  }

  Attempt attempt() {
    return attempt;
  }

  Endpoint endpoint() {
    return endpoint;
  }

  synchronized HttpUriRequestBase request() {
    if (request == null) {
      request = endpoint.request(attempt);
    }
    return request;
  }

  /** Returns the time, by {@link System#nanoTime}, at which the exchange is to be aborted. */
  long deadlineNanos() {
    Long connecting = connectDeadlineNanos;
    return connecting != null && connecting - deadlineNanos < 0 ? connecting : deadlineNanos;
  }

  /** Sets the deadline for connecting, or removes it once the connection is made. */
  void setConnectDeadline(@Nullable Long nanos) {
    connectDeadlineNanos = nanos;
  }

  /** Sets the deadline. Use {@link Watchdog#setTimeout}, which also wakes the watchdog. */
  void setDeadline(long nanos) {
    deadlineNanos = nanos;
  }

  /** Lets an abort close {@code used}. Throws if the exchange is already aborted. */
  synchronized void attach(Carrier used, InetAddress remote) throws IOException {
    connection = used;
    address = remote;
    if (abortReason != null) {
      used.close();
      throw new ClosedChannelException();
    }
  }

  synchronized void detach() {
    connection = null;
  }

  /** Records that the server may run the request from now on. */
  void markSent() {
    isSent = true;
  }

  boolean isSent() {
    return isSent;
  }

  /** Names the node of a connection that is known to lead there. */
  void setResponder(@Nullable String nodeId) {
    responder = nodeId;
  }

  /** Records the beginning of the response. */
  void responded(int status, @Nullable String nodeId) {
    responder = nodeId;
    endpoint.responded(status, nodeId);
    if (nodeId != null
        && status == HttpURLConnection.HTTP_UNAVAILABLE
        && !attempt.call().isProbe()) {
      leaveNode();
    }
  }

  /**
   * Gives up the connection, because only a new connection can lead to another node of this URI.
   */
  private synchronized void leaveNode() {
    if (connection != null) {
      connection.retire();
    }
    if (endpoint.hasSeveralNodes()) {
      avoidConnections();
    }
  }

  /** Returns the id of the node that has the request, or null if that is unknown. */
  @Nullable String nodeId() {
    String known = responder;
    return known == null ? endpoint.nodeId() : known;
  }

  /** Records that the thread begins or ceases to wait for the server. */
  void setWaiting(boolean waits) {
    isWaiting = waits;
    silentTicks.set(0);
  }

  /** Counts a tick of the {@link FailureDetector}. */
  void tick() {
    if (isWaiting) {
      silentTicks.incrementAndGet();
    }
  }

  /** Returns for how many ticks the thread has waited without receiving anything. */
  int silentTicks() {
    return silentTicks.get();
  }

  /** Returns whether the call could continue on another node if this exchange were aborted. */
  boolean isMovable() {
    return !attempt.call().isForOneNode() && (!isSent || attempt.call().survivesLostResponse());
  }

  /** Makes later requests to the endpoint use new connections, preferably to another address. */
  synchronized void avoidConnections() {
    if (address != null) {
      endpoint.failed(address);
    }
  }

  /** Ends the exchange, unless it was aborted before. Its thread then fails with {@code reason}. */
  synchronized void abort(IOException reason) {
    if (abortReason == null) {
      abortReason = reason;
      avoidConnections();
      if (connection != null) {
        connection.close();
      }
    }
  }

  synchronized boolean isAborted() {
    return abortReason != null;
  }

  /** Returns the reason of the abort that has caused {@code failure}, or else {@code failure}. */
  synchronized Exception explain(Exception failure) {
    return abortReason == null ? failure : abortReason;
  }
}
