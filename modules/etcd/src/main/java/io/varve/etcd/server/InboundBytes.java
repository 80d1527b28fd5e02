package io.varve.etcd.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Context;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.varve.etcd.model.Allocation;
import io.varve.etcd.model.EtcdSettings;
import org.jspecify.annotations.Nullable;

/**
 * Charges a call and its requests to the heap budget of all requests, starting with their first
 * byte. This is needed because gRPC buffers each message until it is complete, regardless of how
 * many calls are buffering. Thread-safe, but only Netty's thread receives bytes.
 */
final class InboundBytes extends ServerStreamTracer {
  static final Context.Key<InboundBytes> KEY = Context.key("varve-inbound-bytes");

  /** The heap of the objects and the thread of one call. */
  private static final int CALL_BYTES = 8192;

  /**
   * The heap of an unauthenticated call, which does little work. Clients make many such calls at
   * once when they log in.
   */
  private static final int STRANGER_CALL_BYTES = 1024;

  private final Allocation allocation;
  private volatile Runnable refusal = () -> {};

  /** The number of bytes of the next message that have arrived. */
  private long partialBytes;

  /**
   * For an unauthenticated call, the connection to which its bytes are charged instead of the
   * allocation; otherwise null.
   */
  @GuardedBy("this")
  private @Nullable ClientConnection stranger;

  @GuardedBy("this")
  private long strangerBytes;

  @GuardedBy("this")
  private boolean isClosed;

  InboundBytes(Allocation allocation) {
    this.allocation = allocation;
  }

  Allocation allocation() {
    return allocation;
  }

  /**
   * Reserves heap for the call, and returns whether enough heap was available. {@code refuse} runs
   * if there is no heap for a later request.
   *
   * @param ofStranger the connection of a call without valid credentials, or null
   */
  synchronized boolean open(
      @Nullable ClientConnection ofStranger, long headerBytes, Runnable refuse) {
    stranger = ofStranger;
    refusal = refuse;
    return tryAdd(headerBytes + (ofStranger == null ? CALL_BYTES : STRANGER_CALL_BYTES));
  }

  /**
   * Returns the maximum number of bytes to inflate from a compressed message. The message of an
   * unauthenticated call is refused if it reaches that size.
   */
  synchronized int maxInflatedBytes() {
    return stranger == null ? Integer.MAX_VALUE : EtcdSettings.STRANGER_BYTES;
  }

  @Override
  public Context filterContext(Context context) {
    return context.withValue(KEY, this);
  }

  @Override
  public void inboundWireSize(long bytes) {
    if (add(bytes)) {
      partialBytes += bytes;
    }
  }

  /** Counts a whole message, which may have been compressed. Returns false if it is refused. */
  boolean received(int bytes) {
    remove(partialBytes);
    partialBytes = 0;
    return add(bytes);
  }

  synchronized void remove(long bytes) {
    if (stranger == null) {
      allocation.remove(bytes);
    } else {
      long held = Math.min(bytes, strangerBytes);
      strangerBytes -= held;
      stranger.release(held);
    }
  }

  private boolean add(long bytes) {
    boolean hasRoom = tryAdd(bytes);
    if (!hasRoom) {
      refusal.run();
    }
    return hasRoom;
  }

  private synchronized boolean tryAdd(long bytes) {
    if (stranger == null) {
      return allocation.tryAdd(bytes);
    }
    boolean hasRoom = !isClosed && stranger.tryHold(bytes);
    strangerBytes += hasRoom ? bytes : 0;
    return hasRoom;
  }

  @Override
  public synchronized void streamClosed(Status status) {
    isClosed = true;
    remove(strangerBytes);
    allocation.close();
  }
}
