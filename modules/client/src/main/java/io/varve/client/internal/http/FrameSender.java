package io.varve.client.internal.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.client.internal.BackgroundThreads;
import io.varve.client.internal.frames.Field;
import io.varve.client.internal.frames.Frame;
import io.varve.client.internal.frames.KeyPaths;
import io.varve.client.internal.frames.Opcode;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hc.core5.http.HttpException;
import org.jspecify.annotations.Nullable;

/**
 * Sends short calls as frames, on one connection for each node (see docs/internals/clients.md).
 * Thread-safe.
 *
 * <p>No call waits for that connection. A call is a request of its own until the connection is
 * open, and if it has other credentials than the connection.
 */
final class FrameSender {
  /** A connection is opened after this many served calls in a row with the same credentials. */
  private static final int MIN_STREAK = 3;

  /** The pause after the opening of a connection, which doubles with each failure. */
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);

  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);
  private static final Call HANDSHAKE = Call.of("GET", Frame.PATH, Call.Kind.PROBE);
  private static final String BASE = "/v1";
  private static final String IN_TRANSACTION = Call.TRANSACTIONS + '/';

  /** The opcodes by their routes. */
  private static final Map<String, List<Opcode>> OPCODES =
      Stream.of(Opcode.values()).collect(Collectors.groupingBy(Opcode::route));

  private final ConnectionPool pool;
  private final Duration connectTimeout;
  private final Map<String, Node> nodes = new ConcurrentHashMap<>();
  private final Set<FrameConnection> open = ConcurrentHashMap.newKeySet();

  FrameSender(ConnectionPool pool, Duration connectTimeout) {
    this.pool = pool;
    this.connectTimeout = connectTimeout;
  }

  /** Sends an attempt, as a frame if possible. Throws as {@link ConnectionPool#send} does. */
  Response send(Attempt attempt, long deadlineNanos) {
    Frame frame = frameOf(attempt);
    if (frame == null) {
      return pool.send(attempt, deadlineNanos);
    }
    Node node = nodes.get(attempt.node());
    FrameConnection connection = node == null ? null : node.connection;
    boolean isConnected = connection != null && connection.serves(attempt.credentials());
    Response response =
        connection != null && isConnected ? send(connection, attempt, frame, deadlineNanos) : null;
    if (response == null) {
      response = pool.send(attempt, deadlineNanos);
      if (!isConnected
          && (response.isSuccess() || response.status() == HttpURLConnection.HTTP_NOT_FOUND)) {
        nodes.computeIfAbsent(attempt.node(), unused -> new Node()).served(attempt);
      }
    }
    return response;
  }

  /** Returns null if the call has not run, and never will. */
  private @Nullable Response send(
      FrameConnection connection, Attempt attempt, Frame frame, long deadlineNanos) {
    Exchange exchange = pool.exchange(attempt, deadlineNanos);
    pool.watchdog().add(exchange);
    try {
      Frame response = connection.call(exchange, frame);
      return response == null
          ? null
          : new Response(
              attempt.call(), response.code(), name -> header(response, name), response.body());
    } catch (IOException e) {
      throw TransportFailures.of(exchange, e);
    } finally {
      pool.watchdog().remove(exchange);
    }
  }

  private static Optional<String> header(Frame response, String name) {
    Field field = Field.of(name);
    return Optional.ofNullable(field == null ? null : response.get(field));
  }

  /** Returns the frame for an attempt, or null if the attempt needs a request of its own. */
  private static @Nullable Frame frameOf(Attempt attempt) {
    Call call = attempt.call();
    int mark = call.target().indexOf('?');
    String path = mark < 0 ? call.target() : call.target().substring(0, mark);
    int afterId = path.startsWith(IN_TRANSACTION) ? path.indexOf('/', IN_TRANSACTION.length()) : -1;
    String key = KeyPaths.key(path, afterId < 0 ? BASE.length() : afterId);
    String route;
    if (key != null) {
      route = (afterId < 0 ? Opcode.GET : Opcode.GET_IN_TRANSACTION).route();
    } else {
      route = afterId < 0 ? path : IN_TRANSACTION + "{id}" + path.substring(afterId);
    }
    for (Opcode opcode : OPCODES.getOrDefault(route, List.of())) {
      if (opcode.method().equals(call.method())) {
        var frame = new Frame(0, opcode.number());
        frame.set(Field.KEY, key);
        frame.set(
            Field.TRANSACTION,
            afterId < 0 ? null : path.substring(IN_TRANSACTION.length(), afterId));
        frame.set(Field.QUERY, mark < 0 ? null : call.target().substring(mark + 1));
        frame.setBody(call.body().bytes());
        return addHeaders(frame, attempt.headers()) && frame.bytes() <= Frame.MAX_CALL_BYTES
            ? frame
            : null;
      }
    }
    return null;
  }

  private static boolean addHeaders(Frame frame, Headers headers) {
    for (Headers.Header header : headers.all()) {
      Field field = Field.of(header.name());
      if (field == null || !Frame.isPrintable(header.value())) {
        return false;
      }
      frame.set(field, header.value());
    }
    return true;
  }

  /** Must be called once per {@link Watchdog#TICK} while calls are running. */
  void tick() {
    open.forEach(FrameConnection::tick);
  }

  /** Closes all connections. The pool must be closed first, so that no new connection opens. */
  void close() {
    open.forEach(connection -> connection.close(new ClosedChannelException()));
  }

  /** Decides when a connection to one node is opened. */
  private final class Node {
    private volatile @Nullable FrameConnection connection;

    @GuardedBy("this")
    private Headers credentials = Headers.NONE;

    @GuardedBy("this")
    private int streak;

    @GuardedBy("this")
    private long servedNanos;

    @GuardedBy("this")
    private boolean isOpening;

    @GuardedBy("this")
    private Duration pause = FIRST_PAUSE;

    @GuardedBy("this")
    private long resumeNanos = System.nanoTime();

    synchronized void served(Attempt attempt) {
      long nowNanos = System.nanoTime();
      boolean continues =
          credentials.equals(attempt.credentials())
              && nowNanos - servedNanos < ConnectionPool.MAX_IDLE.toNanoseconds();
      streak = continues ? Math.min(streak + 1, MIN_STREAK) : 1;
      credentials = attempt.credentials();
      servedNanos = nowNanos;
      if (streak == MIN_STREAK && !isOpening && nowNanos - resumeNanos >= 0) {
        isOpening = true;
        var handshake = new Attempt(HANDSHAKE, attempt.node(), credentials, Headers.NONE);
        BackgroundThreads.start("varve-frames", () -> connectAndRead(handshake));
      }
    }

    private void connectAndRead(Attempt handshake) {
      FrameConnection opened = null;
      try {
        opened =
            FrameHandshake.open(pool, pool.exchange(handshake, Watchdog.deadline(connectTimeout)));
      } catch (IOException | HttpException e) {
        return; // the calls remain requests
      } finally {
        adopt(opened);
      }
      open.add(opened);
      if (pool.isClosed()) {
        close();
      }
      opened.readUntilClosed();
      open.remove(opened);
    }

    private synchronized void adopt(@Nullable FrameConnection opened) {
      isOpening = false;
      pause =
          opened == null
              ? Collections.min(List.of(pause.multipliedBy(2), LONGEST_PAUSE))
              : FIRST_PAUSE;
      resumeNanos = Watchdog.deadline(pause);
      FrameConnection previous = connection;
      if (opened != null) {
        connection = opened;
        if (previous != null) {
          previous.retire();
        }
      }
    }
  }
}
