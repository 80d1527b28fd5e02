package io.varve.cluster.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes one remote call for many callers. At most one call is in flight. A caller never gets the
 * result of a call that was sent before the caller asked, since that result could be stale.
 * Thread-safe.
 */
final class CallCoalescer<T> {
  private final Supplier<CompletableFuture<T>> call;

  @GuardedBy("this")
  private boolean isInFlight;

  /** The result of the call that is sent next; null if no caller is waiting for such a call. */
  @GuardedBy("this")
  private @Nullable CompletableFuture<T> queued;

  /**
   * Creates a coalescer for {@code call}, which must return at once and complete in bounded time.
   */
  CallCoalescer(Supplier<CompletableFuture<T>> call) {
    this.call = call;
  }

  /** Returns the result of a call that is sent from now on. */
  CompletableFuture<T> next() {
    CompletableFuture<T> result;
    synchronized (this) {
      result = queued == null ? new CompletableFuture<>() : queued;
      if (isInFlight) {
        queued = result;
        return result;
      }
      isInFlight = true;
    }
    send(result);
    return result;
  }

  /** Sends a call unless one is in flight. */
  void sendIfIdle() {
    synchronized (this) {
      if (isInFlight) {
        return;
      }
      isInFlight = true;
    }
    send(new CompletableFuture<>());
  }

  private void send(CompletableFuture<T> result) {
    var _ =
        CompletableFuture.completedFuture(call)
            .thenCompose(Supplier::get) // a call that throws has failed like any other
            .whenComplete(
                (value, error) -> {
                  var _ =
                      error == null ? result.complete(value) : result.completeExceptionally(error);
                  sendQueued();
                });
  }

  private void sendQueued() {
    CompletableFuture<T> result;
    synchronized (this) {
      result = queued;
      queued = null;
      isInFlight = result != null;
    }
    if (result != null) {
      send(result);
    }
  }
}
