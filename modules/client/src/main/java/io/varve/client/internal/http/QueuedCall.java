package io.varve.client.internal.http;

import io.varve.client.VarveException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A call that another thread sends while the calling thread waits.
 *
 * @param bytes the size of the call in a shared request
 * @param response completes with the response, with the failure that prevented a response, or with
 *     an empty result if the call was not run
 */
record QueuedCall(
    Attempt attempt,
    int bytes,
    long deadlineNanos,
    CompletableFuture<Optional<Response>> response) {
  void respond(Response received) {
    response.complete(Optional.of(received));
  }

  /** Tells the caller that the call was not run, and needs a request of its own. */
  void sendAlone() {
    response.complete(Optional.empty());
  }

  /** Fails the call, unless it has already received its response. */
  void fail(Throwable reason) {
    response.completeExceptionally(reason);
  }

  /**
   * Returns the response, or null after {@link #sendAlone}.
   *
   * @param overdue runs once if there is no response after {@code patienceNanos}
   * @throws VarveException if no response arrives by the deadline, or the thread is interrupted
   */
  @Nullable Response await(long patienceNanos, Runnable overdue) {
    try {
      if (patienceNanos < deadlineNanos - System.nanoTime()) {
        try {
          return response.get(patienceNanos, TimeUnit.NANOSECONDS).orElse(null);
        } catch (TimeoutException e) {
          overdue.run();
        }
      }
      return response.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS).orElse(null);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw TransportFailures.interrupted(attempt.call().name(), e);
    } catch (TimeoutException e) {
      throw TransportFailures.of(attempt.call().name(), e);
    } catch (ExecutionException e) {
      // A new exception, with the name of this call and the stack of its thread.
      Throwable reason = Objects.requireNonNullElse(e.getCause(), e);
      Throwable cause = reason instanceof VarveException ? reason.getCause() : null;
      throw TransportFailures.of(attempt.call().name(), cause == null ? reason : cause);
    }
  }
}
