package io.varve.cluster.peer;

import io.varve.cluster.proto.ForwardResponse;
import java.io.IOException;
import java.net.ConnectException;
import java.util.concurrent.CompletableFuture;

/**
 * A call of a client that this node has passed to another node. Its response comes in parts. Used
 * by one thread, which must close it.
 */
public final class ForwardedCall implements AutoCloseable {
  private final ForwardingStream stream;
  private final long id;
  private volatile CompletableFuture<ForwardResponse> part = new CompletableFuture<>();

  ForwardedCall(ForwardingStream stream, long id) {
    this.stream = stream;
    this.id = id;
  }

  /**
   * Returns the current part. Fails with {@link ConnectException} if the other node has certainly
   * not executed the call, and otherwise with {@link IOException}.
   */
  public CompletableFuture<ForwardResponse> part() {
    return part;
  }

  /**
   * Asks for the next part. The other node sends none before, so a slow client delays no other
   * call.
   */
  public void requestNext() {
    part = new CompletableFuture<>();
    stream.requestNext(id, this);
  }

  /** Returns true if the call has not been sent, and never will be. */
  public boolean withdraw() {
    return stream.withdraw(id);
  }

  @Override
  public void close() {
    stream.abandon(id);
  }
}
