package io.varve.web.forward;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.http.HttpResponse.BodySubscriber;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The body of another node's response. The thread of the request copies it to the client while it
 * arrives.
 */
final class ForwardedResponse implements BodySubscriber<ForwardedResponse>, AutoCloseable {
  /** Marks the end of the body. The lists that the connection delivers here are never empty. */
  private static final List<ByteBuffer> END = List.of();

  private final BlockingQueue<List<ByteBuffer>> received = new LinkedBlockingQueue<>();
  private volatile Flow.@Nullable Subscription connection;
  private volatile @Nullable Throwable failure;

  @Override
  public CompletionStage<ForwardedResponse> getBody() {
    return CompletableFuture.completedStage(this);
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    connection = subscription;
    requestMore();
  }

  @Override
  public void onNext(List<ByteBuffer> item) {
    if (item.isEmpty()) {
      requestMore();
    } else {
      received.add(item);
    }
  }

  @Override
  public void onError(Throwable reason) {
    connection = null;
    failure = reason;
    received.add(END);
  }

  @Override
  public void onComplete() {
    connection = null; // it may serve another request by now, so it must not be cancelled
    received.add(END);
  }

  private void requestMore() {
    Flow.Subscription source = connection;
    if (source != null) {
      source.request(1);
    }
  }

  /**
   * Copies the body. Fails if the other node fails, if that node is silent for {@code timeout}, or
   * if it is silent while {@code isWanted} is false.
   *
   * @param isWanted whether the other node may still be the leader, and the client still waits
   */
  void copyTo(OutputStream target, BooleanSupplier isWanted, Duration timeout) throws IOException {
    WritableByteChannel channel = Channels.newChannel(target);
    for (List<ByteBuffer> next = take(isWanted, timeout);
        !next.isEmpty();
        next = take(isWanted, timeout)) {
      for (ByteBuffer buffer : next) {
        var _ = channel.write(buffer);
      }
      if (received.isEmpty()) {
        target.flush(); // the next bytes may take long
      }
    }
  }

  /** Returns the next buffers, or none at the end. Times out, as a dead node sends no error. */
  private List<ByteBuffer> take(BooleanSupplier isWanted, Duration timeout) throws IOException {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    List<ByteBuffer> next = null;
    while (next == null) {
      try {
        next = received.poll(RequestForwarder.POLL_INTERVAL_MS, TimeUnit.MILLISECONDS);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("The service is shutting down.");
      }
      if (next == null && (!isWanted.getAsBoolean() || System.nanoTime() - deadlineNanos > 0)) {
        throw new IOException(
            "The forwarded response is aborted: the leader timed out or changed, or the client"
                + " disconnected.");
      }
    }
    if (failure != null && next.isEmpty()) {
      throw new IOException(
          "The forwarded response is incomplete: the connection to the leader failed.", failure);
    }
    requestMore();
    return next;
  }

  /** Cancels the part of the response that has not arrived yet. */
  @Override
  public void close() {
    Flow.Subscription source = connection;
    if (source != null) {
      source.cancel();
    }
  }
}
