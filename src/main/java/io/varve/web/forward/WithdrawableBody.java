package io.varve.web.forward;

import java.net.http.HttpRequest.BodyPublisher;
import java.nio.ByteBuffer;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The body of one attempt to forward a request. The HTTP client asks for the body only when it is
 * connected, and no node executes a request whose body is missing. Thread-safe.
 */
final class WithdrawableBody implements BodyPublisher {
  private enum State {
    UNUSED,
    SENT,
    WITHDRAWN
  }

  private final BodyPublisher body;
  private final AtomicReference<State> state = new AtomicReference<>(State.UNUSED);

  WithdrawableBody(BodyPublisher body) {
    this.body = body;
  }

  /** Returns true if the request has a body, of which no byte has been or will be sent. */
  boolean withdraw() {
    return contentLength() != 0 && state.compareAndSet(State.UNUSED, State.WITHDRAWN);
  }

  @Override
  public long contentLength() {
    return body.contentLength();
  }

  @Override
  public void subscribe(Flow.Subscriber<? super ByteBuffer> connection) {
    if (state.compareAndExchange(State.UNUSED, State.SENT) == State.WITHDRAWN) {
      throw new CancellationException("The forwarded request was withdrawn.");
    }
    body.subscribe(connection);
  }
}
