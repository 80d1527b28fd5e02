package io.varve.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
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
 * Lets calls that wait at the same moment share a request (ADR 37). Thread-safe.
 *
 * <p>Reads and commits each have a lane with two permits. A call that gets a permit is sent at
 * once, by its own thread. Other calls queue, and travel together when a permit is free. A request
 * loses its permit after a short time, so a slow request holds up no queue.
 */
final class RequestSharing {
  private static final int PERMITS = 2;

  /** How long a request keeps its permit, and so the longest that a call queues. */
  static final Duration PERMIT_TIME = Duration.ofMillis(5);

  /** How long calls travel alone after a proxy or an older server has refused a shared request. */
  private static final Duration PAUSE = Duration.ofMinutes(1);

  private final HttpSender sender;
  private final long permitNanos;
  private final Lane reads = new Lane();
  private final Lane commits = new Lane();

  /** Sends the shared requests, so that each caller can leave with its own response. */
  private final ExecutorService threads =
      Executors.newCachedThreadPool(task -> BackgroundThreads.createPlatform("varve-calls", task));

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

  /** Ends the idle threads. Closing the connections has failed all calls. */
  void close() {
    threads.shutdown();
  }

  /** The right to have a request under way while calls queue; compared by identity. */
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

    /** Takes a permit, if need be from the oldest request. */
    @GuardedBy("this")
    private Permit take() {
      if (taken.size() >= PERMITS) {
        taken.removeFirst();
      }
      taken.addLast(new Permit());
      return taken.getLast();
    }

    /** Waits for a response. The first call of a queue also sends the queue when it is due. */
    private @Nullable Response await(QueuedCall call, boolean isFirst) {
      try {
        return call.await(isFirst ? permitNanos : Long.MAX_VALUE, () -> dispatchIfQueued(call));
      } finally {
        if (isFirst && !call.response().isDone()) {
          dispatchIfQueued(call); // its thread was interrupted, and the others rely on it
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

    /** Returns a permit, and has another thread send the calls that queue. */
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

  /** Sends calls in as few requests as their nodes, credentials and sizes allow, all at once. */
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
      calls.forEach(QueuedCall::sendAlone); // the client is closed, which each caller then learns
    }
  }
}
