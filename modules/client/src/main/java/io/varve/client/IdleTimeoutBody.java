package io.varve.client;

import java.io.EOFException;
import java.io.InputStream;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The body of a response that is read while it arrives. A read throws a {@link VarveException} if
 * the connection has failed or was silent for too long. For one reader; any thread may close it.
 */
final class IdleTimeoutBody extends InputStream implements BodySubscriber<IdleTimeoutBody> {
  /*
   * More is requested from the connection whenever the reader takes what has arrived. So the next
   * buffers arrive while it works, and a slow reader fills the network buffers, and then slows down
   * the server. This queue holds one list of buffers at most, besides the empty lists that mark the
   * end.
   */
  private static final List<ByteBuffer> END = List.of();

  private final String name;
  private final Duration silence;
  private final boolean isEndless;
  private final CompletableFuture<IdleTimeoutBody> body = new CompletableFuture<>();
  private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();
  private final BlockingQueue<List<ByteBuffer>> received = new LinkedBlockingQueue<>();
  private volatile Flow.@Nullable Subscription connection;

  /** Whether the end has arrived, of a response that has one. */
  private volatile boolean isComplete;

  /** Why nothing more arrives, unless the response is whole. */
  private volatile Throwable failure = new EOFException("The connection was closed.");

  /** The buffers that are being read. Only the reader uses them. */
  private Iterator<ByteBuffer> buffers = Collections.emptyIterator();

  private ByteBuffer buffer = ByteBuffer.allocate(0);

  private IdleTimeoutBody(String name, Duration silence, boolean isEndless) {
    this.name = name;
    this.silence = silence;
    this.isEndless = isEndless;
  }

  /**
   * Creates the body of a response that has an end.
   *
   * @param name the request, for messages
   * @param silence how long a read waits
   */
  static IdleTimeoutBody finite(String name, Duration silence) {
    return new IdleTimeoutBody(name, silence, false);
  }

  /** Creates the body of a response whose end is a failure; otherwise like {@link #finite}. */
  static IdleTimeoutBody endless(String name, Duration silence) {
    return new IdleTimeoutBody(name, silence, true);
  }

  /** Completes when the body no longer needs its connection. */
  CompletionStage<?> ended() {
    return ended;
  }

  @Override
  public CompletionStage<IdleTimeoutBody> getBody() {
    return body;
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    connection = subscription;
    requestMore();
    body.complete(this);
  }

  @Override
  public void onNext(List<ByteBuffer> item) {
    if (item.isEmpty()) {
      requestMore(); // in the queue, it would be the end
    } else {
      received.add(item);
    }
  }

  @Override
  public void onError(Throwable reason) {
    connection = null;
    failure = reason;
    end();
    body.completeExceptionally(reason);
  }

  @Override
  public void onComplete() {
    connection = null; // it may serve another request by now, so it must not be cancelled
    isComplete = !isEndless;
    end();
  }

  private void requestMore() {
    Flow.Subscription source = connection;
    if (source != null) {
      source.request(1);
    }
  }

  @Override
  public int read() {
    return hasMore() ? buffer.get() & 0xFF : -1;
  }

  @Override
  public int read(byte[] target, int offset, int length) {
    if (!hasMore()) {
      return -1;
    }
    int count = Math.min(length, buffer.remaining());
    buffer.get(target, offset, count);
    return count;
  }

  /** Waits for a buffer with bytes in it; false at the end of the response. */
  private boolean hasMore() {
    while (!buffer.hasRemaining()) {
      if (!buffers.hasNext()) {
        List<ByteBuffer> next = receive();
        if (next.isEmpty()) {
          return false;
        }
        buffers = next.iterator();
      }
      buffer = buffers.next();
    }
    return true;
  }

  /** Returns the next buffers; none at the end of the response. */
  private List<ByteBuffer> receive() {
    List<ByteBuffer> next;
    try {
      next = received.poll(silence.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw HttpTransport.interrupted(name, e);
    }
    if (next == null) {
      throw silent();
    }
    if (!next.isEmpty()) {
      requestMore();
      return next;
    }
    received.add(END); // for the next read
    if (!isComplete) {
      throw HttpTransport.noResponse(name, failure);
    }
    return next;
  }

  private VarveException silent() {
    var cause = new HttpTimeoutException("Silent for " + silence);
    if (isEndless) {
      return HttpTransport.noResponse(name, cause);
    }
    String detail =
        "The response to "
            + name
            + " is incomplete: the server has sent nothing for "
            + silence
            + ". Read again; if the server is only slow, set a longer idleTimeout.";
    return new VarveException(
        Problem.of(0, Problem.NO_RESPONSE, detail, true), FailureKind.UNKNOWN, cause);
  }

  /** Closes the connection. A read that waits in another thread ends. */
  @Override
  public void close() {
    Flow.Subscription source = connection;
    if (source != null) {
      source.cancel();
    }
    end();
  }

  private void end() {
    received.add(END);
    ended.complete(null);
  }
}
