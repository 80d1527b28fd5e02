package io.varve.web.frames;

import io.varve.client.internal.frames.Frame;
import io.varve.client.internal.frames.FrameDecoder;
import io.varve.client.internal.frames.WebSockets;
import io.varve.runtime.BusyWait;
import io.varve.security.Identity;
import io.varve.web.auth.AuthenticationFilter;
import io.varve.web.limits.ByteBudget;
import io.varve.web.tomcat.UpgradedSocket;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.springframework.http.HttpStatus;

/**
 * One WebSocket with frames: reads the calls, starts them, and writes their responses. Thread-safe.
 */
final class FrameConnection {
  /*
   * A round of the loop finishes the commits that have settled, starts the calls that have arrived, and then writes all
   * responses at once. A call that need not wait runs on the loop, and so does any call of a client that makes one call at a
   * time. Other calls get a virtual thread. While the client does not read, the loop reads no calls either.
   */

  private static final Logger log = LoggerFactory.getLogger(FrameConnection.class);

  /** The most calls and reads of a round, after which it writes responses. */
  private static final int STEPS_PER_ROUND = 64;

  /** A client counts as alone after this many calls that have overlapped no other call. */
  private static final int LONE_CALLS = 8;

  /**
   * So many small calls on threads are covered by the limit on connections, and not by the byte
   * budget.
   */
  private static final int FREE_CALLS = 32;

  /** How long a caller stays authenticated. Verifying a JWT takes as long as many calls. */
  private static final long IDENTITY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** Longer than clients keep idle connections, so that the client closes them first. */
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(100);

  /** How long the client may take to close its side. */
  private static final long CLOSING_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final int NORMAL_CLOSURE = 1000;
  private static final int PROTOCOL_ERROR = 1002;

  private final FrameServer server;
  private final UpgradedSocket socket;
  private final Peer peer;
  private final EventLoop loop;
  private final FrameOutput output;
  private final ByteBudget.Group budget;
  private final Queue<Runnable> settled = new ConcurrentLinkedQueue<>();
  private final AtomicInteger calls = new AtomicInteger();
  private final AtomicInteger freeCalls = new AtomicInteger();
  private final AtomicIntegerArray usedIds = new AtomicIntegerArray(Frame.MAX_CALLS);
  private volatile @Nullable Authenticated authenticated;
  private volatile boolean isEnding;
  private volatile boolean isClosing;
  private volatile long activeNanos = System.nanoTime();

  // The loop's own state.
  private final FrameDecoder decoder = new FrameDecoder(/* isServer= */ true, this::control);
  private final BusyWait nextCall = new BusyWait();
  private final BusyWait nextResult = new BusyWait();
  private boolean hasWorked;
  private int loneCalls;

  private boolean hasHadCall;

  private record Authenticated(Identity identity, long atNanos, long accessChanges) {}

  FrameConnection(
      FrameServer server, UpgradedSocket socket, Peer peer, Set<EventLoop> runningLoops) {
    this.server = server;
    this.socket = socket;
    this.peer = peer;
    this.loop = new EventLoop(this::round, this::fail, runningLoops);
    this.output = new FrameOutput(socket, loop::wakeFromOutside);
    this.budget = server.services().budget().new Group();
  }

  FrameServer.Services services() {
    return server.services();
  }

  Peer peer() {
    return peer;
  }

  ByteBudget.Share openShare() {
    return budget.open();
  }

  /**
   * Waits while large responses hold much memory, so that the budget seldom has to refuse a call.
   */
  void awaitRoom() {
    output.awaitStreams(budget::isHalfFull);
  }

  boolean isClosed() {
    return socket.isClosed();
  }

  void wake() {
    loop.wake();
  }

  /** Wakes the loop if the connection has to be closed or forgotten. */
  void wakeIfOverdue() {
    if (isClosed() || System.nanoTime() - activeNanos > (isClosing ? CLOSING_NANOS : IDLE_NANOS)) {
      loop.wake();
    }
  }

  /** Closes the connection as soon as all of its calls have their responses. */
  void end() {
    isEnding = true;
    loop.wake();
  }

  /** Returns the caller that the credentials of the handshake name now. */
  Identity authenticate(FrameCall call) {
    Authenticated known = authenticated;
    long nowNanos = System.nanoTime();
    long changes = server.accessChanges();
    if (known == null
        || nowNanos - known.atNanos > IDENTITY_NANOS
        || known.accessChanges != changes) {
      known =
          new Authenticated(
              AuthenticationFilter.identify(
                  server.services().authentication(), call, peer.certificate()),
              nowNanos,
              changes);
      authenticated = known;
    }
    return known.identity;
  }

  /** Has the loop run the rest of a deferred call. Does not block. */
  void submit(Runnable rest) {
    settled.add(rest);
    loop.wake();
  }

  /** Sends a part of a response. Throws if the client is gone. */
  void send(FrameCall call, Frame part) throws IOException {
    if (!call.isCommitted()) {
      output.beginStream();
    }
    if (isClosed()) {
      throw new EOFException("The client has closed the connection.");
    }
    output.add(part.encode());
    loop.wakeFromOutside();
  }

  /** Sends the last frame of a call. */
  void respond(FrameCall call, Frame last) {
    usedIds.set(call.id(), 0);
    output.add(last.encode());
    if (call.isCommitted()) {
      output.endStream();
    }
    if (call.status() == HttpStatus.UNAUTHORIZED.value()) {
      end();
    }
    if (call.isFree()) {
      freeCalls.decrementAndGet();
    }
    calls.decrementAndGet();
    loop.wakeFromOutside();
  }

  private boolean round() {
    for (Runnable rest = settled.poll(); rest != null; rest = settled.poll()) {
      runShort(rest);
    }
    if (isClosed()) {
      server.closed(this);
      return false;
    }
    try {
      return isClosing ? awaitClose() : serve();
    } catch (ProtocolException e) {
      close(PROTOCOL_ERROR, String.valueOf(e.getMessage()));
    } catch (IOException e) {
      log.debug("A connection for frames has ended", e);
      socket.close();
    }
    return true;
  }

  private void fail(Throwable cause) {
    // Tomcat throws unchecked exceptions for a socket that another thread has closed.
    log.atLevel(isClosed() ? Level.DEBUG : Level.ERROR)
        .log("A connection for frames has failed, and is closed", cause);
    socket.close();
  }

  private void runShort(Runnable task) {
    if (loop.hasOverdueTask()) {
      EventLoop.start(task);
    } else {
      loop.run(task, /* isShort= */ true);
    }
  }

  private boolean serve() throws IOException {
    if (calls.get() > 0 || hasHadCall) {
      activeNanos = System.nanoTime();
      hasHadCall = false;
    }
    if (calls.get() == 0 && (isEnding || System.nanoTime() - activeNanos > IDLE_NANOS)) {
      close(WebSockets.NOT_RUN, "The calls without a response have not run.");
      return true;
    }
    for (int step = 0; step < STEPS_PER_ROUND && !output.isFull() && !isClosing; step++) {
      Frame frame = decoder.next();
      if (frame != null) {
        start(frame);

      } else if (!decoder.fill(socket::readInto)) {
        flush();
        return awaitInput();
      }
    }
    flush();
    return !output.isFull(); // otherwise the end of the write wakes the loop
  }

  private void flush() {
    if (!output.isEmpty()) {
      hasWorked = true;
      loop.run(output::flush, /* isShort= */ false);
    }
  }

  /** Polls briefly for a lone client, whose calls would otherwise take twice as long. */
  private boolean awaitInput() throws IOException {
    boolean mayPoll = hasWorked && loneCalls == LONE_CALLS;
    hasWorked = false;
    if (mayPoll
        && (calls.get() == 0 ? nextCall : nextResult)
            .poll(() -> loop.isWoken() || decoder.fill(socket::readInto))) {
      hasWorked = true;
      return true;
    }
    socket.watch();
    return false;
  }

  private void start(Frame frame) throws ProtocolException {
    if (frame.id() >= Frame.MAX_CALLS || usedIds.get(frame.id()) != 0) {
      throw new ProtocolException(
          "The id of a call must be free, and below " + Frame.MAX_CALLS + ".");
    }
    var call = new FrameCall(this, frame);
    usedIds.set(frame.id(), 1);
    hasHadCall = true;
    hasWorked = true;
    int others = calls.getAndIncrement();
    loneCalls = others == 0 && output.isEmpty() ? Math.min(loneCalls + 1, LONE_CALLS) : 0;
    Runnable task = () -> server.services().runner().run(call);
    if (!loop.hasOverdueTask() && call.prepareToRunAtOnce(loneCalls == LONE_CALLS)) {
      loop.run(task, /* isShort= */ true);
    } else if (loneCalls == LONE_CALLS && !call.mayWaitLong()) {
      loop.run(task, /* isShort= */ false);
    } else {
      call.setCharged(others > 0 && !(call.isSmall() && freeCalls.get() < FREE_CALLS));
      if (call.isFree()) {
        freeCalls.incrementAndGet();
      }
      EventLoop.start(task);
    }
  }

  private void control(int type, byte[] payload) {
    if (type == WebSockets.PING) {
      output.addControl(WebSockets.PONG, payload);
    } else if (type == WebSockets.CLOSE) {
      close(NORMAL_CLOSURE, "");
    }
  }

  private void close(int status, String reason) {
    byte[] text = reason.getBytes(StandardCharsets.UTF_8);
    output.addControl(
        WebSockets.CLOSE,
        ByteBuffer.allocate(Short.BYTES + text.length).putShort((short) status).put(text).array());
    isClosing = true;
    activeNanos = System.nanoTime();
  }

  /**
   * Reads until the client closes, because unread bytes would reset the connection, and destroy
   * responses.
   */
  private boolean awaitClose() throws IOException {
    flush();
    if (output.isWriting()) {
      return false;
    }
    if (System.nanoTime() - activeNanos > CLOSING_NANOS) {
      throw new EOFException("The client has not closed the connection.");
    }
    ByteBuffer discarded = ByteBuffer.allocate(Frame.MAX_CALL_BYTES);
    socket.readInto(discarded);
    if (discarded.position() == 0) {
      socket.watch();
    }
    return discarded.position() > 0;
  }
}
