package io.varve.etcd.server;

import io.grpc.Context;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.varve.etcd.backend.Allocation;

/**
 * Counts a call and its requests against the heap of all requests, from their first byte on: gRPC
 * buffers a message until it is complete, however many calls do so. Only {@link #served} is called
 * by another thread than Netty's.
 */
final class InboundBytes extends ServerStreamTracer {
  static final Context.Key<InboundBytes> KEY = Context.key("varve-inbound-bytes");

  /** The objects and the thread of a call. */
  private static final int CALL_BYTES = 4096;

  private final Allocation allocation;
  private Runnable refusal = () -> {};

  /** What has arrived of the next message. */
  private long partialBytes;

  InboundBytes(Allocation allocation) {
    this.allocation = allocation;
  }

  Allocation allocation() {
    return allocation;
  }

  /** Returns whether there is room for the call. {@code refuse} runs if a request finds none. */
  boolean open(Runnable refuse) {
    refusal = refuse;
    return allocation.tryAdd(CALL_BYTES);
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
    allocation.remove(partialBytes);
    partialBytes = 0;
    return add(bytes);
  }

  void served(int bytes) {
    allocation.remove(bytes);
  }

  private boolean add(long bytes) {
    boolean hasRoom = allocation.tryAdd(bytes);
    if (!hasRoom) {
      refusal.run();
    }
    return hasRoom;
  }

  @Override
  public void streamClosed(Status status) {
    allocation.close();
  }
}
