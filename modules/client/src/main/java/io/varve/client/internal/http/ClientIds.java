package io.varve.client.internal.http;

import io.varve.client.RetryPolicy;
import io.varve.client.VarveException;
import io.varve.client.VarveProblem;
import io.varve.client.internal.json.JsonBody;
import io.varve.client.internal.json.ResponseJson;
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
 * Gives each write a <em>call id</em>, by which the server recognizes a retry of that write (see
 * docs/internals/clients.md). A call id consists of a client id that the server has issued, the
 * number of a slot, and a sequence number. A <em>slot</em> is a reusable number that only one write
 * uses at a time. The server keeps only the response to the latest call of each slot, so the number
 * of idempotency records equals the peak number of concurrent writes. Thread-safe.
 */
final class ClientIds {
  /**
   * The shortest time to live that the client requests for an id. The client replaces an id after
   * half of its time to live.
   */
  private static final Duration MIN_TTL = Duration.ofMinutes(10);

  private static final Duration MAX_TTL = Duration.ofDays(1);

  private final Duration retries;
  private final LongSupplier nanoTime;

  /**
   * The id for new calls, which is incomplete while a thread is requesting it. Null if there is no
   * id.
   */
  private final AtomicReference<@Nullable CompletableFuture<ClientId>> current =
      new AtomicReference<>();

  /**
   * The most recent id. New calls continue to use this id for a while during the request for the
   * next id.
   */
  private volatile @Nullable ClientId latest;

  /** Creates a manager that requests ids which stay valid through all retries of a call. */
  ClientIds(RetryPolicy retry, Duration requestTimeout, LongSupplier nanoTime) {
    this.retries = atMost(retry.totalTime()).plus(atMost(requestTimeout));
    this.nanoTime = nanoTime;
  }

  /** Is built when it is needed, so that a program which only reads starts no JSON mapper. */
  private Call request() {
    Duration ttl = Collections.max(List.of(MIN_TTL, retries.plus(retries).plus(retries)));
    return Call.of("POST", "/v1/clients", Call.Kind.SAFE).json(JsonBody.of("ttl", ttl));
  }

  private static Duration atMost(Duration time) {
    return Collections.min(List.of(time, MAX_TTL));
  }

  /** A client id, with its slots that are currently free. */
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

    /**
     * Returns whether more than 1/{@code parts} of the id's time to live remains, and the server
     * has not refused the id.
     */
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

    /**
     * Frees the slot after its call has an outcome. The next call in this slot makes the server
     * discard that outcome.
     */
    void release() {
      client.free.addFirst(this);
    }

    /** Records that the server no longer accepts the client id of this slot. */
    void expire() {
      client.isRefused = true;
    }
  }

  /**
   * Discards the client id if a response comes from a store other than the store that issued the
   * id. The server would refuse a write with the old id, and shortly after a restore the outcome of
   * such a write might be unknown.
   */
  void noteStore(String storeId) {
    ClientId client = latest;
    if (client != null && !storeId.isEmpty() && !storeId.equals(client.storeId)) {
      client.isRefused = true;
    }
  }

  /** Discards the client id, because a restore by this client may have replaced the store. */
  void forget() {
    ClientId client = latest;
    if (client != null) {
      client.isRefused = true;
    }
  }

  /**
   * Takes a slot for a new call.
   *
   * @param send makes one attempt to request a client id, and returns a successful response; called
   *     only if a new id is needed
   * @throws VarveException if no id is available by {@code deadlineNanos}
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
      Response response = send.apply(request());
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

  /**
   * Waits for the id that another thread is requesting. Returns null if that request failed for a
   * reason that need not affect this thread, such as an interrupt.
   */
  private @Nullable ClientId await(CompletableFuture<ClientId> asked, long deadlineNanos) {
    try {
      return asked.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw TransportFailures.interrupted(request().name(), e);
    } catch (TimeoutException e) {
      throw TransportFailures.of(request().name(), e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof VarveException failure
          && failure.isTransient()
          && !failure.code().equals(VarveProblem.INTERRUPTED)) {
        throw failure;
      }
      return null;
    }
  }
}
