package io.varve.container;

import static java.util.stream.Collectors.collectingAndThen;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.client.LoadPacer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Clients that write to any node of a cluster, one write after the other, and repeat each until it
 * is acknowledged. Every write puts a key of its own and adds one to a counter, so that a write
 * that is lost or done twice shows.
 */
final class PersistentWriters implements AutoCloseable {
  private static final String PREFIX = "writes/";

  private static final int WRITERS = 4;

  /** A node that stands still holds a writer up for so long. */
  private static final Duration ONE_TRY = Duration.ofSeconds(2);

  private static final Duration PAUSE = Duration.ofMillis(20);

  /** Writes that show that a cluster goes on. */
  private static final int SOME = 40;

  /** Writes that follow {@link #awaitSome} at full speed, so that a fault meets some of them. */
  private static final int BURST = 500;

  private static final int OK = 200;

  /** The first try is still under way; too many requests; no leader, or an unknown outcome. */
  private static final Set<Integer> WORTH_A_RETRY = Set.of(409, 429, 503);

  private final Supplier<List<URI>> nodes;
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(ONE_TRY).build();
  private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Future<?>> writers = new ArrayList<>();
  private final LoadPacer pacer = new LoadPacer(BURST);

  /** What was acknowledged, by key. */
  private final Map<String, String> acknowledged = new ConcurrentSkipListMap<>();

  private final AtomicInteger repeated = new AtomicInteger();
  private final AtomicLong longestNanos = new AtomicLong();
  private volatile boolean isOver;

  /** Begins to write to {@code nodes}, which are asked for again with each try. */
  PersistentWriters(Supplier<List<URI>> nodes) {
    this.nodes = nodes;
    for (int i = 0; i < WRITERS; i++) {
      int writer = i;
      writers.add(executor.submit(() -> write(writer)));
    }
  }

  private void write(int writer) {
    for (int i = 0; !isOver; i++) {
      pacer.awaitTurn();
      String key = PREFIX + writer + "/" + i;
      String value = "value " + i;
      AtomicInteger tries = new AtomicInteger(writer + i);
      long began = System.nanoTime();
      await()
          .atMost(HardenedContainer.PATIENCE)
          .pollInSameThread()
          .pollDelay(Duration.ZERO)
          .pollInterval(PAUSE)
          .until(() -> isAcknowledged(key, value, tries.getAndIncrement()));
      acknowledged.put(key, value);
      longestNanos.accumulateAndGet(System.nanoTime() - began, Math::max);
      repeated.addAndGet(tries.get() - writer - i - 1);
    }
  }

  private boolean isAcknowledged(String key, String value, int attempt)
      throws InterruptedException {
    List<URI> all = nodes.get();
    URI node = all.get(attempt % all.size());
    String writes =
        "{\"success\":[{\"put\":{\"key\":\"%s\",\"value\":\"%s\"}},{\"add\":{\"key\":\"%s\",\"delta\":1}}]}"
            .formatted(key, value, counter(key));
    HttpRequest request =
        HttpRequest.newBuilder(node.resolve("/v1/txn"))
            .timeout(ONE_TRY)
            .header("Content-Type", "application/json")
            .header("Idempotency-Key", key)
            .POST(BodyPublishers.ofString(writes))
            .build();
    HttpResponse<String> response;
    try {
      response = client.send(request, BodyHandlers.ofString());
    } catch (IOException _) {
      return false; // the node is gone or silent, and may have written
    }
    if (response.statusCode() != OK) {
      assertThat(response.statusCode()).as(response.body()).isIn(WORTH_A_RETRY);
    }
    return response.statusCode() == OK;
  }

  private static String counter(String key) {
    return "counters/" + key.charAt(PREFIX.length());
  }

  /** What the counters must have come to after writes of {@code keys}. */
  static Map<String, String> counters(Set<String> keys) {
    return keys.stream()
        .collect(
            groupingBy(PersistentWriters::counter, collectingAndThen(counting(), String::valueOf)));
  }

  /** Waits until writes that begin from now on are acknowledged, and starts a burst. */
  void awaitSome() {
    int before = acknowledged.size();
    pacer.renewBurst();
    await()
        .atMost(HardenedContainer.PATIENCE)
        .failFast(() -> writers.stream().anyMatch(Future::isDone))
        .until(() -> acknowledged.size() >= before + SOME);
    pacer.renewBurst();
  }

  /** Ends the writers once their last writes are acknowledged, and returns all that they wrote. */
  Map<String, String> end() throws Exception {
    isOver = true;
    for (Future<?> writer : writers) {
      writer.get(HardenedContainer.PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }
    return acknowledged;
  }

  /** What to tell of them. */
  String summary() {
    return acknowledged.size()
        + " writes acknowledged, "
        + repeated
        + " tries repeated, the longest write took "
        + TimeUnit.NANOSECONDS.toMillis(longestNanos.get())
        + " ms";
  }

  @Override
  public void close() {
    isOver = true;
    executor.shutdownNow();
    client.shutdownNow();
  }
}
