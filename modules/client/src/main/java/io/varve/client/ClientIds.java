package io.varve.client;

import java.time.Duration;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The id under which a client numbers its writes, and its slots (ADR 36). The server keeps the
 * response to the latest call of each slot, so there are as many records as there were writes at
 * one time. Thread-safe.
 */
final class ClientIds {
  /** The least time for which an id is asked. An id is replaced after half of its time. */
  private static final Duration MIN_TTL = Duration.ofMinutes(10);

  private static final Duration MAX_TTL = Duration.ofDays(1);

  private final Call request;
  private final LongSupplier nanoTime;

  /** The id for new calls, or the request for it that one thread is sending; or null. */
  private final AtomicReference<@Nullable CompletableFuture<ClientId>> current =
      new AtomicReference<>();

  /** The newest id, which serves new calls for a while longer while the next one is on its way. */
  private volatile @Nullable ClientId latest;

  /** Asks for ids that outlast the retries of every call that begins with them. */
  ClientIds(RetryPolicy retry, Duration requestTimeout, LongSupplier nanoTime) {
    Duration retries = atMost(retry.totalTime()).plus(atMost(requestTimeout));
    Duration ttl = Collections.max(List.of(MIN_TTL, retries.multipliedBy(3)));
    this.request =
        Call.of("POST", "/v1/clients", Call.Kind.SAFE).json(RequestJson.member("ttl", ttl));
    this.nanoTime = nanoTime;
  }

  private static Duration atMost(Duration time) {
    return Collections.min(List.of(time, MAX_TTL));
  }

  /** An id, and the slots that no call uses. */
  private static final class ClientId {
    private final String text;
    private final String storeId;
    private final long askedNanos;
    private final long ttlNanos;
    private final Deque<Slot> free = new ConcurrentLinkedDeque<>();
    private final AtomicInteger slots = new AtomicInteger();
    private volatile boolean isRefused;

    ClientId(String text, String storeId, long askedNanos, long ttlNanos) {
      this.text = text;
      this.storeId = storeId;
      this.askedNanos = askedNanos;
      this.ttlNanos = ttlNanos;
    }

    /** Whether the server takes this id for more than one in {@code parts} of its time. */
    boolean hasLeft(int parts, long nowNanos) {
      return !isRefused && ttlNanos - (nowNanos - askedNanos) > ttlNanos / parts;
    }
  }

  /** A slot, which one call at a time holds. */
  static final class Slot {
    private final ClientId client;
    private final int number;
    private long sequence;

    private Slot(ClientId client) {
      this.client = client;
      this.number = client.slots.getAndIncrement();
    }

    /** The value of the header {@code Varve-Call-Id}. */
    String callId() {
      return client.text + '.' + number + '.' + sequence;
    }

    /** Frees the slot, once its call has an outcome. The next call makes the server forget that. */
    void release() {
      client.free.addFirst(this);
    }

    /** Notes that the server no longer takes the id of this slot. */
    void expire() {
      client.isRefused = true;
    }
  }

  /**
   * Gives up the id if a response has come from another store than the one that issued it. A write
   * with the old id would be refused, and so soon after a restore its outcome might be unknown.
   */
  void noteStore(String storeId) {
    ClientId client = latest;
    if (client != null && !storeId.isEmpty() && !storeId.equals(client.storeId)) {
      client.isRefused = true;
    }
  }

  /** Gives up the id, because this client may have replaced the store. */
  void forget() {
    ClientId client = latest;
    if (client != null) {
      client.isRefused = true;
    }
  }

  /**
   * Takes a slot for a new call.
   *
   * @param send makes one attempt at the request for an id, if one is needed, and returns a success
   * @throws VarveException if there is no id by {@code deadlineNanos}
   */
  Slot take(Function<Call, Response> send, long deadlineNanos) {
    ClientId client = usable(send, deadlineNanos);
    Slot free = client.free.pollFirst();
    Slot slot = free == null ? new Slot(client) : free;
    slot.sequence++;
    return slot;
  }

  private ClientId usable(Function<Call, Response> send, long deadlineNanos) {
    while (true) {
      CompletableFuture<ClientId> known = current.get();
      ClientId old = latest;
      if (known != null && !known.isDone() && old != null && old.hasLeft(3, nanoTime.getAsLong())) {
        return old;
      }
      ClientId client = known == null ? null : await(known, deadlineNanos);
      if (client != null && client.hasLeft(2, nanoTime.getAsLong())) {
        return client;
      }
      var next = new CompletableFuture<ClientId>();
      if (current.compareAndSet(known, next)) {
        return fetch(send, next);
      }
    }
  }

  private ClientId fetch(Function<Call, Response> send, CompletableFuture<ClientId> result) {
    try {
      long askedNanos = nanoTime.getAsLong();
      Response response = send.apply(request);
      ClientId client =
          response.read(
              json ->
                  new ClientId(
                      ResponseJson.text(json, "id"),
                      response.storeId(),
                      askedNanos,
                      TimeUnit.MILLISECONDS.toNanos(ResponseJson.number(json, "ttlMs"))));
      latest = client;
      result.complete(client);
      return client;
    } catch (RuntimeException | Error e) {
      current.set(null);
      result.completeExceptionally(e);
      throw e;
    }
  }

  /** Returns the id that another thread gets; null if that failed for a reason of its own. */
  private @Nullable ClientId await(CompletableFuture<ClientId> asked, long deadlineNanos) {
    try {
      return asked.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw TransportFailures.interrupted(request.name(), e);
    } catch (TimeoutException e) {
      throw TransportFailures.of(request.name(), e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof VarveException failure
          && failure.isTransient()
          && !failure.code().equals(Problem.INTERRUPTED)) {
        throw failure;
      }
      return null;
    }
  }
}
