package io.varve.faults.histories;

import io.varve.faults.cluster.Api;
import io.varve.faults.cluster.Waits;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import tools.jackson.databind.JsonNode;

/**
 * A key that clients increment, either with an idempotency key or with a conditional {@code PUT}.
 * Each increment must be applied once, in the order of the revisions, and be seen by later reads.
 * Thread-safe.
 */
final class Counter {

  private static final Duration RETRY_AFTER = Duration.ofMillis(200);
  private static final int REPEAT_ONE_IN = 10;
  private static final int NOT_FOUND = 404;

  final AtomicLong unknown = new AtomicLong();
  final AtomicLong retried = new AtomicLong();
  final AtomicLong reads = new AtomicLong();

  /** The revision of each acknowledged value. */
  final NavigableMap<Long, Long> acknowledged = new ConcurrentSkipListMap<>();

  private final String key;
  private final ClusterWorkload work;
  private final AtomicLong begun = new AtomicLong();

  Counter(String key, ClusterWorkload work) {
    this.key = key;
    this.work = work;
  }

  /**
   * Increments with an idempotency key, and retries at any node; returns false if the run ended.
   */
  boolean add(Api node, Supplier<Api> anyNode, RandomGenerator random) {
    String id = "increment-" + begun.incrementAndGet();
    Optional<JsonNode> response = sendAdd(node, id);
    boolean isRetried = response.isEmpty();
    while (response.isEmpty()) {
      if (work.isOver()) {
        return false;
      }
      Waits.sleep(RETRY_AFTER);
      response = sendAdd(anyNode.get(), id);
    }
    long value = sumIn(response.get());
    acknowledge(value, response.get());
    retried.addAndGet(isRetried ? 1 : 0);
    if (isRetried || random.nextInt(REPEAT_ONE_IN) == 0) {
      sendAdd(anyNode.get(), id)
          .map(Counter::sumIn)
          .filter(again -> again != value)
          .ifPresent(
              again ->
                  work.wrong("%s returned %s, and its repetition %s.".formatted(id, value, again)));
    }
    return true;
  }

  private Optional<JsonNode> sendAdd(Api node, String id) {
    String json = "{\"success\":[{\"add\":{\"key\":\"" + key + "\",\"delta\":1}}]}";
    return node.trySend("/v1/txn", Api.postOf(json).header("Idempotency-Key", id)).map(Api::parse);
  }

  private static long sumIn(JsonNode response) {
    return response.requiredAt("/results/0/add/value").asLong();
  }

  /** Reads the key, and increments it unless it has changed; returns whether that succeeded. */
  boolean put(Api node) {
    HttpResponse<String> before = get(node, "").orElse(null);
    if (before == null) {
      return false;
    }
    long value = valueOf(before) + 1;
    HttpRequest.Builder put =
        HttpRequest.newBuilder()
            .header("Content-Type", "text/plain")
            .PUT(HttpRequest.BodyPublishers.ofString(Long.toString(value)));
    if (value == 1) {
      put.header("If-None-Match", "*");
    } else {
      put.header("If-Match", before.headers().firstValue("ETag").orElseThrow());
    }
    begun.incrementAndGet();
    try {
      acknowledge(value, node.send("/v1/kv/" + key, put));
      return true;
    } catch (Api.Failure failure) {
      unknown.addAndGet(failure.mayHaveRun() ? 1 : 0);
      begun.addAndGet(failure.mayHaveRun() ? 0 : -1);
      return false;
    }
  }

  private void acknowledge(long value, JsonNode response) {
    if (acknowledged.put(value, response.required("revision").asLong()) != null) {
      work.wrong("Two increments of " + key + " returned " + value + ", so one is lost.");
    }
  }

  /** Checks that a read sees the last increment; linearizably, or by naming its revision. */
  void read(Api node, boolean isLinearizable) {
    Map.Entry<Long, Long> last = acknowledged.lastEntry();
    if (last == null) {
      return;
    }
    String query = isLinearizable ? "" : "?atLeast=" + last.getValue();
    Optional<Long> value = get(node, query).map(Counter::valueOf);
    if (value.isPresent() && value.get() < last.getKey()) {
      work.wrong(
          "A read of %s%s at %s missed the value %s of revision %s."
              .formatted(key, query, node.node(), last.getKey(), last.getValue()));
    } else if (value.isPresent()) {
      reads.incrementAndGet();
    }
  }

  private Optional<HttpResponse<String>> get(Api node, String query) {
    try {
      return Optional.of(node.exchange("/v1/kv/" + key + query, HttpRequest.newBuilder()))
          .filter(response -> Api.isSuccess(response) || response.statusCode() == NOT_FOUND);
    } catch (Api.Failure _) {
      return Optional.empty();
    }
  }

  private static long valueOf(HttpResponse<String> response) {
    return Api.isSuccess(response) ? Long.parseLong(response.body()) : 0;
  }

  /** Compares the counter with the increments, after the clients have ended. */
  void check(Api node) {
    long value = get(node, "").map(Counter::valueOf).orElse(-1L);
    if (value < (acknowledged.isEmpty() ? 0 : acknowledged.lastKey()) || value > begun.get()) {
      work.wrong(
          "The key %s is %s (-1 if unreadable) after %s increments, of which %s were acknowledged."
              .formatted(key, value, begun.get(), acknowledged.size()));
    }
    List<Long> revisions = List.copyOf(acknowledged.values());
    if (!revisions.equals(revisions.stream().sorted().distinct().toList())) {
      work.wrong("The increments of " + key + " do not have rising revisions.");
    }
  }
}
