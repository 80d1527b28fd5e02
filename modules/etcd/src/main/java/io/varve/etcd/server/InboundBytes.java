package io.varve.etcd.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Context;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.varve.etcd.model.Allocation;
import io.varve.etcd.model.EtcdSettings;
import org.jspecify.annotations.Nullable;

/**
 * Counts a call and its requests against the heap of all requests, from their first byte on: gRPC
 * buffers a message until it is complete, however many calls do so. Thread-safe, but only Netty's
 * thread receives.
 */
final class InboundBytes extends ServerStreamTracer {
  static final Context.Key<InboundBytes> KEY = Context.key("varve-inbound-bytes");

  /** The objects and the thread of a call. */
  private static final int CALL_BYTES = 8192;

  /** A stranger's call does little. Clients make many of them at once when they log in. */
  private static final int STRANGER_CALL_BYTES = 1024;

  private final Allocation allocation;
  private volatile Runnable refusal = () -> {};

  /** What has arrived of the next message. */
  private long partialBytes;

  /** The connection that holds the bytes instead of the allocation; null unless for a stranger. */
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
   * Returns whether there is room for the call. {@code refuse} runs if a request finds none.
   *
   * @param ofStranger the connection of a call without valid credentials, or null
   */
  synchronized boolean open(
      @Nullable ClientConnection ofStranger, long headerBytes, Runnable refuse) {
    stranger = ofStranger;
    refusal = refuse;
    return tryAdd(headerBytes + (ofStranger == null ? CALL_BYTES : STRANGER_CALL_BYTES));
  }

  /** Returns how much of a compressed message is read. A stranger's is refused at that size. */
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
