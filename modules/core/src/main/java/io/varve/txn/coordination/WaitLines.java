package io.varve.txn.coordination;

import io.varve.model.Key;
import io.varve.model.capacity.CallerQuota;
import io.varve.mvcc.coordination.CoordinationErrors;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests that wait for each lock or queue, in the order of their arrival. A line is named by
 * the row of its lock or queue, and exists only in the heap. Used under the coordination lock.
 */
final class WaitLines {

  /** How long a place is kept between two requests with the same id. */
  private static final Duration GRACE = Duration.ofSeconds(3);

  private static final int MAX_WITHDRAWN = 1_000;

  private final CallerQuota quota;
  private final LongSupplier nanoTime;
  private final Map<Key, SequencedMap<String, Waiter>> lines = new HashMap<>();

  /** The waiters that are between two requests, with the times at which they left. */
  private final SequencedMap<Waiter, Long> away = new LinkedHashMap<>();

  /** A withdrawal may overtake its request. */
  private final SequencedSet<Place> withdrawn = new LinkedHashSet<>();

  private record Place(Key line, String requestId) {}

  /** One request in a line. */
  static final class Waiter {
    private final Place place;
    private final String callerId;
    private final String owner;
    private final Semaphore signal = new Semaphore(0);
    private boolean isParked;
    private volatile boolean isInLine;

    private Waiter(Key line, LeaseRequest request) {
      this.place = new Place(line, request.id());
      this.callerId = request.callerId();
      this.owner = request.owner();
    }

    /** False once the request was withdrawn, or a request with the same id has taken its place. */
    boolean isInLine() {
      return isInLine;
    }

    /** Sets whether the request has found nothing, and so needs a signal. */
    void setParked(boolean parked) {
      isParked = parked;
    }

    /** Waits for a signal, without the coordination lock. */
    void await(long maxNanos) throws InterruptedException {
      var _ = signal.tryAcquire(maxNanos, TimeUnit.NANOSECONDS);
    }
  }

  WaitLines(CallerQuota quota, LongSupplier nanoTime) {
    this.quota = quota;
    this.nanoTime = nanoTime;
  }

  /** Gives a request its place. Returns null if the caller has used up its share. */
  @Nullable Waiter join(Key line, LeaseRequest request) {
    Waiter waiter = new Waiter(line, request);
    Waiter earlier = waitersOf(line).get(request.id());
    if (withdrawn.contains(waiter.place)) {
      throw CoordinationErrors.requestIdUsed();
    } else if (earlier != null) {
      dismiss(earlier);
    } else if (!quota.hasRoomFor(request.callerId())) {
      return null;
    }
    quota.add(request.callerId());
    waiter.isInLine = true;
    lines.computeIfAbsent(line, _ -> new LinkedHashMap<>()).put(request.id(), waiter);
    return waiter;
  }

  boolean isFirst(Key line, String requestId) {
    return waitersOf(line).firstEntry().getKey().equals(requestId);
  }

  /** Returns the owners of the first requests of a line, without the request of the holder. */
  List<String> owners(Key line, String holderRequestId, int limit) {
    return waitersOf(line).values().stream()
        .filter(waiter -> !waiter.place.requestId.equals(holderRequestId))
        .limit(limit)
        .map(waiter -> waiter.owner)
        .toList();
  }

  /** Lets the first parked request of a line try again. */
  void wakeOne(Key line) {
    for (Waiter waiter : waitersOf(line).values()) {
      if (waiter.isParked) {
        waiter.isParked = false;
        waiter.signal.release();
        return;
      }
    }
  }

  /** Keeps the place of a request that has timed out, for the next request with its id. */
  void keepPlace(Waiter waiter) {
    if (waiter.isInLine) {
      waiter.isParked = false;
      away.put(waiter, nanoTime.getAsLong());
    }
  }

  /** Removes a request, and passes on any signal that the request has not used. */
  void leave(Waiter waiter) {
    if (waiter.isInLine) {
      dismiss(waiter);
      Place place = waiter.place;
      lines.computeIfPresent(
          place.line,
          (_, line) -> line.remove(place.requestId) != null && line.isEmpty() ? null : line);
      wakeOne(place.line);
    }
  }

  void withdraw(Key line, String requestId) {
    if (withdrawn.add(new Place(line, requestId)) && withdrawn.size() > MAX_WITHDRAWN) {
      withdrawn.removeFirst();
    }
    Waiter waiter = waitersOf(line).get(requestId);
    if (waiter != null) {
      leave(waiter);
    }
  }

  /** Frees the places whose callers have not come back. */
  void dropAbandoned() {
    while (!away.isEmpty()
        && nanoTime.getAsLong() - away.firstEntry().getValue() > GRACE.toNanos()) {
      leave(away.firstEntry().getKey());
    }
  }

  private void dismiss(Waiter waiter) {
    waiter.isInLine = false;
    waiter.signal.release();
    away.remove(waiter);
    quota.remove(waiter.callerId);
  }

  private SequencedMap<String, Waiter> waitersOf(Key line) {
    return lines.getOrDefault(line, Collections.emptySortedMap());
  }
}
