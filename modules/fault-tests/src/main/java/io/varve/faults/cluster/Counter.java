package io.varve.faults.cluster;

import io.varve.faults.cluster.ClusterWorkload.Client;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A counter that clients increment with an idempotency key, retrying at any node until they get a
 * response. Each increment must be applied once, and a repetition must get the same result.
 */
final class Counter {
  private static final String INCREMENT =
      "{\"success\":[{\"add\":{\"key\":\"counter\",\"delta\":1}}]}";
  private static final Duration RETRY_AFTER = Duration.ofMillis(200);
  private static final int REPEAT_ONE_IN = 10;

  private final AtomicLong begun = new AtomicLong();
  private final AtomicLong retried = new AtomicLong();
  private final Set<Long> results = ConcurrentHashMap.newKeySet();

  long acknowledged() {
    return results.size();
  }

  /** Returns the number of increments that were sent more than once before they got a response. */
  long retried() {
    return retried.get();
  }

  void increment(Client client) {
    String key = "increment-" + begun.incrementAndGet();
    OptionalLong result = send(client, key);
    boolean isRetried = result.isEmpty();
    while (result.isEmpty()) {
      if (client.isOver()) {
        return;
      }
      Waits.sleep(RETRY_AFTER);
      result = send(client.atAnyNode(), key);
    }
    if (!results.add(result.getAsLong())) {
      client.wrong("Two increments returned " + result.getAsLong() + ", so one is lost.");
    }
    if (isRetried) {
      retried.incrementAndGet();
    }
    if (isRetried || client.nextInt(REPEAT_ONE_IN) == 0) {
      OptionalLong again = send(client.atAnyNode(), key);
      if (again.isPresent() && !again.equals(result)) {
        client.wrong(
            "%s returned %s, and its repetition %s."
                .formatted(key, result.getAsLong(), again.getAsLong()));
      }
    }
  }

  private static OptionalLong send(Client client, String key) {
    try {
      HttpResponse<String> response =
          client.send(Http.postOf(INCREMENT).header("Idempotency-Key", key), "/v1/txn");
      return Http.isSuccess(response)
          ? OptionalLong.of(Http.parse(response.body()).requiredAt("/results/0/add/value").asLong())
          : OptionalLong.empty();
    } catch (IOException _) {
      return OptionalLong.empty();
    }
  }

  /** Compares the counter with the increments, after the clients have ended. */
  void check(Client client) throws IOException {
    HttpResponse<String> response = client.get("/v1/kv/counter");
    long value = Http.isSuccess(response) ? Long.parseLong(response.body()) : 0;
    if (value < acknowledged() || value > begun.get()) {
      client.wrong(
          "The counter is %s (status %s) after %s increments, of which %s were acknowledged."
              .formatted(value, response.statusCode(), begun.get(), acknowledged()));
    }
  }
}
