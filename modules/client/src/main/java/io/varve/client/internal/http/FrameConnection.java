package io.varve.client.internal.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.client.internal.frames.Frame;
import io.varve.client.internal.frames.FrameDecoder;
import io.varve.client.internal.frames.WebSockets;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A WebSocket on which all threads make their calls to one node. Thread-safe. */
final class FrameConnection {
  /*
   * A thread of the connection reads the responses, and wakes their callers. Waking a thread takes as long as a call,
   * so a caller that is alone reads by itself. It does so only briefly, because neither an interrupt nor an abort ends
   * a read. Virtual threads never read, because an interrupt would close the socket under the other callers.
   */

  /** How long a lone caller reads. */
  private static final int LONE_MS = 10;

  /** How long the connection stays unread for the next call of a lone caller. */
  private static final long UNREAD_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** The reading is left to the callers after this many calls in a row were alone. */
  private static final int MIN_LONE_CALLS = 4;

  /** How long a frame waits for the callers that are waking up. */
  private static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** A read yields its processor this often before it sleeps, if at least as many calls wait. */
  private static final int YIELDS = 4;

  /**
   * A longer yield shows that other threads compute, and then keeps all callers from yielding for a
   * while.
   */
  private static final long SLOW_YIELD_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private static final long YIELD_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private enum Reader {
    NONE,
    CALLER,
    OWN_THREAD
  }

  private final HttpConnection http;
  private final Socket socket;
  private final InputStream in;
  private final Endpoint endpoint;
  private final Headers credentials;
  private final long generation;
  private final @Nullable String nodeId;
  private final FrameWriter writer;
  private final FrameDecoder decoder = new FrameDecoder(/* isServer= */ false, this::control);
  private final Thread ownThread = Thread.currentThread();

  /** The calls by their ids, until their responses have arrived, even if nobody waits for them. */
  @GuardedBy("this")
  private final @Nullable Pending[] calls = new Pending[Frame.MAX_CALLS];

  @GuardedBy("this")
  private final BitSet usedIds = new BitSet();

  /** The number of calls that are not settled. */
  @GuardedBy("this")
  private int waiting;

  @GuardedBy("this")
  private long loneCalls;

  @GuardedBy("this")
  private Reader reader = Reader.OWN_THREAD;

  private volatile boolean isRetired;
  private volatile boolean hasPong;
  private volatile long yieldFromNanos = System.nanoTime();

  /** Takes over a connection after its handshake. The same thread then {@link #readUntilClosed}. */
  FrameConnection(
      HttpConnection http,
      Exchange handshake,
      long generation,
      @Nullable String nodeId,
      SecureRandom random)
      throws IOException {
    this.http = http;
    this.socket = http.boundSocket();
    this.in = socket.getInputStream();
    this.endpoint = handshake.endpoint();
    this.credentials = handshake.attempt().credentials();
    this.generation = generation;
    this.nodeId = nodeId;
    this.writer = new FrameWriter(socket.getOutputStream(), random);
  }

  /** Waits for the answer to a ping, before the first call. */
  void ping() throws IOException {
    writer.write(WebSockets.PING, List.of());
    while (!hasPong) {
      read();
    }
  }

  /** Returns whether a new call with these credentials can use this connection. */
  boolean serves(Headers others) {
    if (!isRetired && generation != endpoint.generation()) {
      retire();
    }
    return !isRetired && credentials.equals(others);
  }

  /** One call. Its outcome is written under the connection's lock, before {@link #isSettled}. */
  private final class Pending implements Exchange.Carrier {
    private final Exchange exchange;
    private final Thread caller = Thread.currentThread();
    private @Nullable List<Frame> parts;
    private @Nullable Frame response;
    private @Nullable IOException failure;
    private volatile boolean isSettled;

    Pending(Exchange exchange) {
      this.exchange = exchange;
    }

    @Override
    public void retire() {
      FrameConnection.this.retire();
    }

    /** Ends the wait after a timeout or a silence, which may well be a fault of the connection. */
    @Override
    public void close() {
      if (writer.isSending(caller)) {
        FrameConnection.this.close(new EOFException("The server does not read."));
      }
      retire(); // first, so that a call which is not registered yet never will be
      giveUp(this, new ClosedChannelException());
    }
  }

  /**
   * Makes a call, and returns its response. Returns null if the call has not run, and never will.
   */
  @Nullable Frame call(Exchange exchange, Frame frame) throws IOException {
    var call = new Pending(exchange);
    exchange.setResponder(nodeId);
    exchange.attach(call, http.address());
    boolean readsItself;
    boolean mayYield;
    synchronized (this) {
      frame.setId(usedIds.nextClearBit(0));
      if (isRetired || frame.id() == calls.length || call.caller.isInterrupted()) {
        return null;
      }
      usedIds.set(frame.id());
      calls[frame.id()] = call;
      loneCalls = ++waiting == 1 && !isVirtual(call.caller) ? loneCalls + 1 : 0;
      readsItself = reader == Reader.NONE && loneCalls > 0;
      mayYield =
          waiting >= YIELDS && !isVirtual(call.caller) && !exchange.attempt().call().commits();
      if (reader == Reader.NONE) {
        passReading(readsItself ? Reader.CALLER : Reader.OWN_THREAD);
      }
    }
    byte[] bytes = frame.encode();
    await(call, bytes, readsItself, mayYield);
    Frame response = call.response;
    if (response != null && response.code() != Frame.ABORTED) {
      exchange.responded(response.code(), nodeId);
      if (call.parts != null) {
        response.prependBodies(call.parts);
      }
      return response;
    }
    if (response == null && (writer.withdraw(bytes) || call.failure instanceof NotRunException)) {
      retire(); // the id stays in use
      if (!exchange.isAborted() && !call.caller.isInterrupted()) {
        return null;
      }
    } else {
      exchange.markSent();
    }
    throw Objects.requireNonNullElseGet(
        call.failure, () -> new EOFException("The response has broken off."));
  }

  private static boolean isVirtual(Thread thread) {
    return thread
        .getClass()
        .getName()
        .equals("java.lang.VirtualThread"); // Java 17 has no such method
  }

  private void await(Pending call, byte[] frame, boolean readsItself, boolean mayYield) {
    try {
      boolean isFirst = writer.send(frame);
      if (mayYield) {
        yieldBriefly(call);
      }
      if (isFirst) {
        awaitOrFlush(call);
      }
      if (readsItself) {
        readBriefly();
      }
    } catch (IOException e) {
      close(e);
    }
    while (!call.isSettled) {
      if (call.caller.isInterrupted()) {
        giveUp(call, new InterruptedIOException());
      } else {
        LockSupport.park(this);
      }
    }
    try {
      if (call.response != null) {
        writer.hasWoken();
      }
    } catch (IOException e) {
      close(e);
    }
  }

  /** Sends the gathered frames if a waking caller has not done so in time, as on busy carriers. */
  private void awaitOrFlush(Pending call) throws IOException {
    long endNanos = System.nanoTime() + GATHER_NANOS;
    while (!call.isSettled) {
      long leftNanos = endNanos - System.nanoTime();
      if (leftNanos <= 0 || call.caller.isInterrupted()) {
        writer.flush();
        return;
      }
      LockSupport.parkNanos(this, leftNanos);
    }
  }

  /**
   * Lets the other callers run, after which the response has often arrived. That is cheaper than to
   * be woken.
   */
  @SuppressWarnings("ThreadPriorityCheck")
  private void yieldBriefly(Pending call) {
    long beforeNanos = System.nanoTime();
    for (int i = 0; i < YIELDS && !call.isSettled && beforeNanos - yieldFromNanos >= 0; i++) {
      Thread.yield();
      long afterNanos = System.nanoTime();
      if (afterNanos - beforeNanos > SLOW_YIELD_NANOS) {
        yieldFromNanos = afterNanos + YIELD_PAUSE_NANOS;
      }
      beforeNanos = afterNanos;
    }
  }

  private void readBriefly() throws IOException {
    try {
      socket.setSoTimeout(LONE_MS);
      read();
    } catch (SocketTimeoutException e) {
      // The connection's thread waits for the rest of the time.
    } finally {
      synchronized (this) {
        passReading(usedIds.isEmpty() ? Reader.NONE : Reader.OWN_THREAD);
      }
    }
  }

  @GuardedBy("this")
  private void passReading(Reader next) {
    reader = next;
    if (next == Reader.OWN_THREAD) {
      LockSupport.unpark(ownThread);
    }
  }

  /** Reads whenever no caller does, until the connection is closed, or has been idle for long. */
  void readUntilClosed() {
    try {
      while (true) {
        try {
          socket.setSoTimeout(ConnectionPool.MAX_IDLE.toMillisecondsIntBound());
          read();
        } catch (SocketTimeoutException e) {
          retireIfIdle();
        }
        awaitTurn();
      }
    } catch (IOException e) {
      close(e);
    } finally {
      close(new ClosedChannelException());
    }
  }

  private synchronized void retireIfIdle() {
    if (waiting == 0) {
      retire();
    }
  }

  /** Returns at once unless a lone caller reads, and then when that caller has stopped calling. */
  private void awaitTurn() {
    for (long seen = -1; ; LockSupport.parkNanos(UNREAD_NANOS)) {
      synchronized (this) {
        if (reader == Reader.OWN_THREAD
            || (reader == Reader.NONE && seen == loneCalls)
            || !http.isOpen()) {
          reader = Reader.OWN_THREAD;
          return;
        }
        seen = loneCalls;
      }
    }
  }

  /** Reads once, and wakes the callers whose responses are complete. */
  private void read() throws IOException {
    boolean unused = decoder.fill(this::readInto);
    List<Thread> answered = new ArrayList<>();
    try {
      for (Frame frame = decoder.next(); frame != null; frame = decoder.next()) {
        receive(frame, answered);
      }
      synchronized (this) {
        if (reader == Reader.OWN_THREAD && usedIds.isEmpty() && loneCalls >= MIN_LONE_CALLS) {
          reader = Reader.NONE;
        }
      }
    } finally {
      for (Thread caller : answered) {
        if (!caller.equals(Thread.currentThread())) {
          LockSupport.unpark(caller);
        }
      }
    }
  }

  @SuppressWarnings("ByteBufferBackingArray") // the decoder has allocated it
  private void readInto(ByteBuffer buffer) throws IOException {
    int count = in.read(buffer.array(), buffer.position(), buffer.remaining());
    if (count < 0) {
      throw new EOFException("The connection was closed.");
    }
    buffer.position(buffer.position() + count);
  }

  private synchronized void receive(Frame frame, List<Thread> answered) throws ProtocolException {
    Pending call = frame.id() < calls.length ? calls[frame.id()] : null;
    if (call == null) {
      throw new ProtocolException("A response belongs to no call.");
    }
    if (!call.isSettled && frame.code() == Frame.MORE) {
      call.parts = Objects.requireNonNullElseGet(call.parts, ArrayList::new);
      call.parts.add(frame);
      call.exchange.setWaiting(true);
    }
    if (frame.code() != Frame.MORE) {
      calls[frame.id()] = null;
      usedIds.clear(frame.id());
      if (!call.isSettled) {
        call.response = frame;
        writer.willWake();
        answered.add(call.caller);
        settle(call);
      }
    }
  }

  private synchronized void giveUp(Pending call, IOException reason) {
    if (!call.isSettled && Arrays.asList(calls).contains(call)) {
      call.failure = reason;
      settle(call);
      LockSupport.unpark(call.caller);
    }
  }

  @GuardedBy("this")
  private void settle(Pending call) {
    call.isSettled = true;
    if (--waiting == 0 && isRetired) {
      http.close();
    }
  }

  private void control(int type, byte[] payload) throws IOException {
    if (type == WebSockets.PING) {
      writer.pong(payload);
    } else if (type == WebSockets.PONG) {
      hasPong = true;
    } else if (payload.length >= Short.BYTES
        && ByteBuffer.wrap(payload).getShort() == WebSockets.NOT_RUN) {
      throw new NotRunException();
    } else {
      throw new EOFException("The connection was closed.");
    }
  }

  private static final class NotRunException extends IOException {
    private static final long serialVersionUID = 1L;
  }

  /**
   * Ends a blocked write whose thread is interrupted, because the interrupt alone does not. Called
   * once per tick.
   */
  void tick() {
    if (writer.isStuckAfterInterrupt()) {
      close(new EOFException("The server does not read."));
    }
  }

  /** Takes no more calls, and closes the connection once nobody waits. */
  synchronized void retire() {
    isRetired = true;
    if (waiting == 0) {
      http.close();
    }
  }

  /** Closes the connection, and fails the waiting calls. */
  synchronized void close(IOException reason) {
    retire();
    for (Pending call : calls) {
      if (call != null) {
        giveUp(call, reason);
      }
    }
  }
}
