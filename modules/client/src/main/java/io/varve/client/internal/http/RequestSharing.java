package io.varve.client.internal.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.client.internal.BackgroundThreads;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Combines concurrent calls into shared requests (see docs/internals/clients.md). Thread-safe.
 *
 * <p>Reads and commits use separate lanes, and each lane has two permits. A call that gets a permit
 * is sent immediately by its own thread. The other calls wait in a queue, and are sent together
 * when a permit becomes free. A request loses its permit after a short time, so that a slow request
 * does not block the queue.
 */
final class RequestSharing {
  private static final int PERMITS = 2;

  /**
   * How long a request keeps its permit, which is also the longest time that a call waits in the
   * queue.
   */
  static final Duration PERMIT_TIME = Duration.ofMillis(5);

  /** How long calls are sent separately after a proxy has refused a shared request. */
  private static final Duration PAUSE = Duration.ofMinutes(1);

  private final HttpSender sender;
  private final long permitNanos;
  private final Lane reads = new Lane();
  private final Lane commits = new Lane();

  /**
   * The threads that send shared requests, so that each caller can return as soon as its own
   * response arrives.
   */
  private final ExecutorService threads =
      Executors.newCachedThreadPool(task -> BackgroundThreads.create("varve-calls", task));

  private volatile long resumeNanos = System.nanoTime();

  RequestSharing(HttpSender sender, Duration permitTime) {
    this.permitNanos = permitTime.toNanos();
    this.sender = sender;
  }

  /** Sends an attempt, alone or with others. Throws as {@link HttpSender#send} does. */
  Response send(Attempt attempt, long deadlineNanos) {
    int bytes = attempt.call().isShareable() ? SharedRequest.bytesOf(attempt) : Integer.MAX_VALUE;
    if (bytes > SharedRequest.MAX_CALL_BYTES || System.nanoTime() - resumeNanos < 0) {
      return sender.send(attempt, deadlineNanos);
    }
    Lane lane = attempt.call().commits() ? commits : reads;
    Response response =
        lane.send(new QueuedCall(attempt, bytes, deadlineNanos, new CompletableFuture<>()));
    return response == null ? sender.send(attempt, deadlineNanos) : response;
  }

  /**
   * Ends the idle threads. All calls have already failed, because the connections were closed
   * first.
   */
  void close() {
    threads.shutdown();
  }

  /**
   * The right to have a request in flight while other calls wait in the queue. Permits are compared
   * by identity.
   */
  private static final class Permit {
    private final long takenNanos = System.nanoTime();
  }

  private final class Lane {
    @GuardedBy("this")
    private final Deque<Permit> taken = new ArrayDeque<>();

    @GuardedBy("this")
    private List<QueuedCall> queue = new ArrayList<>();

    /** Returns the response, or null if the call was not run and must be sent alone. */
    @Nullable Response send(QueuedCall call) {
      Permit permit;
      boolean isFirst;
      synchronized (this) {
        isFirst = queue.isEmpty();
        permit = isFirst ? tryTake() : null;
        if (permit == null) {
          queue.add(call);
        }
      }
      if (permit == null) {
        return await(call, isFirst);
      }
      try {
        return sender.send(call.attempt(), call.deadlineNanos());
      } finally {
        dispatch(permit);
      }
    }

    @GuardedBy("this")
    private @Nullable Permit tryTake() {
      if (taken.size() >= PERMITS
          && System.nanoTime() - taken.getFirst().takenNanos < permitNanos) {
        return null;
      }
      return take();
    }

    /** Takes a permit. If no permit is free, the oldest request loses its permit. */
    @GuardedBy("this")
    private Permit take() {
      if (taken.size() >= PERMITS) {
        taken.removeFirst();
      }
      taken.addLast(new Permit());
      return taken.getLast();
    }

    /**
     * Waits for a response. The thread of the first call in a queue also dispatches the queue when
     * the permit time has passed.
     */
    private @Nullable Response await(QueuedCall call, boolean isFirst) {
      try {
        return call.await(isFirst ? permitNanos : Long.MAX_VALUE, () -> dispatchIfQueued(call));
      } finally {
        if (isFirst && !call.response().isDone()) {
          dispatchIfQueued(call); // this thread was interrupted, but the queue depends on it
        }
      }
    }

    private void dispatchIfQueued(QueuedCall first) {
      Turn turn;
      synchronized (this) {
        turn = !queue.isEmpty() && queue.get(0).equals(first) ? takeQueue() : null;
      }
      start(turn);
    }

    /** Gives a permit back, and has another thread send the queued calls. */
    private void dispatch(Permit used) {
      start(next(used));
    }

    private synchronized @Nullable Turn next(Permit used) {
      return taken.remove(used) && !queue.isEmpty() ? takeQueue() : null;
    }

    @GuardedBy("this")
    private Turn takeQueue() {
      var turn = new Turn(take(), queue);
      queue = new ArrayList<>();
      return turn;
    }

    private void start(@Nullable Turn first) {
      if (first != null) {
        execute(
            first.calls,
            () -> {
              for (Turn turn = first; turn != null; turn = next(turn.permit)) {
                sendAll(turn.calls);
              }
            });
      }
    }
  }

  private record Turn(Permit permit, List<QueuedCall> calls) {}

  /**
   * Packs calls into as few requests as their nodes, credentials and sizes allow, and sends these
   * requests concurrently.
   */
  private void sendAll(List<QueuedCall> calls) {
    List<SharedRequest> requests = SharedRequest.pack(calls);
    for (SharedRequest other : requests.subList(1, requests.size())) {
      execute(other.calls(), () -> send(other));
    }
    send(requests.get(0));
  }

  private void send(SharedRequest request) {
    request.send(sender, () -> resumeNanos = ConnectionPool.deadline(PAUSE));
  }

  private void execute(List<QueuedCall> calls, Runnable sending) {
    try {
      threads.execute(sending);
    } catch (RejectedExecutionException e) {
      calls.forEach(QueuedCall::sendAlone); // each caller then finds the client closed
    }
  }
}
