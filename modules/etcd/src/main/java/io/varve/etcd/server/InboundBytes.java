package io.varve.etcd.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Context;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.varve.etcd.backend.Allocation;
import org.jspecify.annotations.Nullable;

/**
 * Counts a call and its requests against the heap of all requests, from their first byte on: gRPC
 * buffers a message until it is complete, however many calls do so. Thread-safe, but only Netty's
 * thread receives.
 */
final class InboundBytes extends ServerStreamTracer {
  static final Context.Key<InboundBytes> KEY = Context.key("varve-inbound-bytes");

  /** The objects and the thread of a call. */
  private static final int CALL_BYTES = 4096;

  private final Allocation allocation;
  private Runnable refusal = () -> {};

  /** What has arrived of the next message. */
  private long partialBytes;

  /** Counts the same bytes until the caller is known; null if there is no need. */
  @GuardedBy("this")
  private @Nullable Allocation unauthenticated;

  InboundBytes(Allocation allocation) {
    this.allocation = allocation;
  }

  Allocation allocation() {
    return allocation;
  }

  /** Returns whether there is room for the call. {@code refuse} runs if a request finds none. */
  boolean open(Runnable refuse) {
    refusal = refuse;
    return tryAdd(CALL_BYTES);
  }

  /** Counts all bytes in {@code share} too, until {@link #endLimit}. To be called first. */
  synchronized void limitTo(Allocation share) {
    unauthenticated = share;
  }

  synchronized void endLimit() {
    if (unauthenticated != null) {
      unauthenticated.close();
      unauthenticated = null;
    }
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
    allocation.remove(bytes);
    if (unauthenticated != null) {
      unauthenticated.remove(bytes);
    }
  }

  private boolean add(long bytes) {
    boolean hasRoom = tryAdd(bytes);
    if (!hasRoom) {
      refusal.run();
    }
    return hasRoom;
  }

  /** A refusal ends the call, which gives back what one of the two has added. */
  private synchronized boolean tryAdd(long bytes) {
    return (unauthenticated == null || unauthenticated.tryAdd(bytes)) && allocation.tryAdd(bytes);
  }

  @Override
  public void streamClosed(Status status) {
    allocation.close();
    endLimit();
  }
}
