package io.varve.client.internal.lease;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.varve.client.ConditionalTransaction;
import io.varve.client.OperationResults;
import io.varve.client.VarveException;
import io.varve.client.VarveOperation;
import io.varve.client.VarveProblem;
import io.varve.client.VarveScan;
import io.varve.client.internal.Utf8;
import io.varve.client.internal.http.Call;
import io.varve.client.internal.http.HttpTransport;
import io.varve.client.internal.http.RequestPaths;
import io.varve.client.internal.http.Response;
import io.varve.client.internal.http.SilentNodeException;
import io.varve.client.internal.http.TransportFailures;
import io.varve.client.internal.json.JsonBody;
import io.varve.client.internal.json.RequestJson;
import io.varve.client.internal.json.ResponseJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/**
 * Sends the requests of locks and queues. Thread-safe.
 *
 * @param beforeWrite throws if this thread must not commit outside a transaction
 */
public record CoordinationCalls(
    HttpTransport transport, LeaseThreads leaseThreads, Runnable beforeWrite) {

  private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration LONGEST_PAUSE = Duration.ofMillis(500);
  private static final int PAUSES_PER_LEASE = 30;
  private static final int MAX_NAME_BYTES = 1024;
  private static final int NAMED_QUEUES = 10;
  public static final int MAX_PAGE_ITEMS = 1_000;

  /**
   * Returns {@code name} if it is a valid name for a lock or a queue, and throws {@link
   * IllegalArgumentException} otherwise.
   */
  public static String checkedName(String name) {
    if (name.isEmpty() || name.indexOf(0) >= 0 || Utf8.encode(name).length > MAX_NAME_BYTES) {
      throw new IllegalArgumentException(
          "Invalid name \"" + name + "\". It must have 1 to 1,024 bytes, and no zero byte.");
    }
    return name;
  }

  public long nanoTime() {
    return transport.runtime().nanoTime().getAsLong();
  }

  /** Runs operations in one transaction, which the server runs once however often it is sent. */
  public OperationResults run(List<VarveOperation> operations) {
    beforeWrite.run();
    var transaction = new ConditionalTransaction(List.of(), operations, List.of(), null);
    Call call = Call.write("POST", "/v1/txn").json(RequestJson.of(transaction));
    return transport.send(call).readOfStore(ResponseJson::oneShot).results();
  }

  /** Makes one attempt at a call on a lease. Returns false if the lease had ended. */
  boolean attempt(String path, JsonBody body, Duration timeout) {
    Call call = Call.of("POST", path, Call.Kind.ONCE).json(body);
    Response response =
        transport.send(call.expecting(VarveProblem.JOB_LOST, VarveProblem.LOCK_LOST), timeout);
    // A release reports an ended lease in its response, and the other calls as a problem.
    return response.isSuccess() && response.read(json -> json.path("released").asBoolean(true));
  }

  /**
   * Reads the pages of a list until it has {@code limit} items. {@code field} names the items of a
   * page.
   */
  public <T> List<T> list(
      String path, RequestPaths.Query query, String field, int limit, Function<JsonNode, T> item) {
    List<T> items = new ArrayList<>();
    String first = path + query.add("limit", Math.min(limit, MAX_PAGE_ITEMS));
    for (String target = first; target != null && items.size() < limit; ) {
      Response page = transport.get(target);
      target =
          page.read(
                  json -> {
                    json.required(field).forEach(each -> items.add(item.apply(each)));
                    return json.path("next").stringValueOpt();
                  })
              .map(next -> first + "&after=" + RequestPaths.percentEncoded(next))
              .orElse(null);
    }
    return items.stream().limit(limit).toList();
  }

  /** Lists the {@code locks} or the {@code queues} that one parameter selects, by their names. */
  public <T> Map<String, T> byName(
      String kind, String parameter, String value, Function<JsonNode, T> status) {
    Map<String, T> found = new LinkedHashMap<>();
    list(
            "/v1/" + kind,
            new RequestPaths.Query().add(parameter, RequestPaths.percentEncoded(value)),
            kind,
            Integer.MAX_VALUE,
            json -> Map.entry(json.required("name").stringValue(), status.apply(json)))
        .forEach(each -> found.put(each.getKey(), each.getValue()));
    return Collections.unmodifiableMap(found);
  }

  public List<String> firstQueuesIn(VarveScan range) {
    RequestPaths.Query query = RequestPaths.range(range, null).add("limit", NAMED_QUEUES);
    try {
      return transport
          .send(Call.of("GET", "/v1/queues" + query, Call.Kind.ONCE))
          .read(json -> json.required("queues").findValuesAsString("name"));
    } catch (VarveException e) {
      return List.of();
    }
  }

  /**
   * Returns how long to wait after a failed attempt, in nanoseconds. The pause is a small fraction
   * of the lease, unless the server asks for a longer pause.
   */
  static long pauseNanos(Duration lease, VarveException failure) {
    if (SilentNodeException.hasCaused(failure)) {
      return 0; // another node is known to respond
    }
    long pauseNanos = Math.min(lease.toNanos() / PAUSES_PER_LEASE, LONGEST_PAUSE.toNanos());
    return Math.max(pauseNanos, failure.retryAfter().toNanos());
  }

  /**
   * Waits until another attempt is due, but no longer than {@code leftNanos}.
   *
   * @throws VarveException the given {@code failure}, if the failure is permanent
   */
  void pause(Duration lease, VarveException failure, long leftNanos) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    if (!failure.isTransient()) {
      throw failure;
    }
    long nanos = Math.min(pauseNanos(lease, failure), Math.max(leftNanos, 0));
    transport.runtime().sleeper().sleep(Duration.ofNanos(nanos));
  }

  /**
   * Releases a lease, and never throws. The first attempt runs in the calling thread, even if that
   * thread is interrupted, and is repeated there if an interrupt breaks it. After any other
   * failure, the client retries in the background until the lease would have expired.
   *
   * @param body returns the body for each attempt; the call must be idempotent
   * @return the result of the first attempt, or true if the first attempt failed
   */
  @CanIgnoreReturnValue
  public boolean cleanUp(Duration lease, String path, Supplier<JsonBody> body) {
    BooleanSupplier release = () -> attempt(path, body.get(), CLEANUP_TIMEOUT);
    boolean wasInterrupted = Thread.interrupted();
    try {
      return release.getAsBoolean();
    } catch (VarveException e) {
      wasInterrupted |= Thread.interrupted();
      if (TransportFailures.isOfInterrupt(e)) {
        attemptAgain(lease, release, nanoTime());
      } else {
        retry(lease, release, e, nanoTime());
      }
      return true;
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void attemptAgain(Duration lease, BooleanSupplier release, long startNanos) {
    try {
      boolean unused = release.getAsBoolean();
    } catch (VarveException e) {
      retry(lease, release, e, startNanos);
    }
  }

  private void retry(
      Duration lease, BooleanSupplier release, VarveException failure, long startNanos) {
    if (failure.isTransient()
        && !transport.isClosed()
        && nanoTime() - startNanos < lease.toNanos()) {
      var unused =
          leaseThreads.sendAfter(
              pauseNanos(lease, failure), () -> attemptAgain(lease, release, startNanos));
    }
  }
}
