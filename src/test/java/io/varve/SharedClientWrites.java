package io.varve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.client.ConditionalTransaction;
import io.varve.client.OperationResults;
import io.varve.client.RetryPolicy;
import io.varve.client.UnknownOutcomeException;
import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveException;
import io.varve.client.VarveKey;
import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import io.varve.client.VarveValue;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Threads that write through one {@link VarveClient}, and the check of what they have written.
 *
 * <p>Each write has a name, and leaves a trace each time that it runs. Either the name is the value
 * of a version of the thread's key, or the write adds one to a key with that name.
 */
final class SharedClientWrites implements AutoCloseable {
  private static final int THREADS = 32;
  private static final int COUNTERS = 8;
  private static final int WRITES_AHEAD = 300;
  private static final int MOST_VERSIONS = 1_000;
  private static final String OWN = "own/";
  private static final String RUNS = "runs/";
  private static final String QUEUE = "queue/";
  private static final String COUNTER = "counter/";

  /** Has few attempts, so that the client gives up on some writes. */
  private static final RetryPolicy RETRY =
      new RetryPolicy(4, Duration.ofMillis(100), Duration.ofSeconds(1), Duration.ofSeconds(10));

  private enum Kind {
    PUT,
    PUT_IF_ABSENT,
    REPLACE,
    DELETE,
    ADD,
    APPEND,
    POP,
    TRANSACT
  }

  private enum Outcome {
    ACKNOWLEDGED,
    REFUSED,
    UNKNOWN
  }

  private record Write(String name, Kind kind, Outcome outcome, String error) {}

  private final VarveClient client;
  private final List<CompletableFuture<Void>> threads = new ArrayList<>();
  private final Queue<Write> writes = new ConcurrentLinkedQueue<>();
  private final Queue<String> popped = new ConcurrentLinkedQueue<>();
  private final AtomicInteger acknowledged = new AtomicInteger();
  private volatile boolean isOver;

  /** Each write takes a permit, so the threads leave the processor to a server that starts. */
  private final Semaphore permits = new Semaphore(0);

  /** Starts the threads. The client discovers no nodes, because it would bypass the proxy. */
  SharedClientWrites(URI proxy, long seed) {
    client =
        VarveClient.builder(proxy)
            .discoverNodes(false)
            .requestTimeout(Duration.ofSeconds(2))
            .retry(RETRY)
            .conflictRetry(RETRY)
            .build();
    for (int i = 0; i < THREADS; i++) {
      int thread = i;
      threads.add(
          CompletableFuture.runAsync(
              () -> work(thread, new Random(seed + thread)), Thread.ofVirtual()::start));
    }
  }

  /**
   * Waits for more acknowledged writes; the threads then go on for {@link #WRITES_AHEAD} writes.
   * Limits the wait for each write, because their rate depends on the machine.
   */
  void awaitAcknowledged(int more) {
    int total = acknowledged.get() + more;
    while (acknowledged.get() < total) {
      int before = acknowledged.get();
      await()
          .atMost(ServerProcess.PATIENCE)
          .until(
              () -> {
                permits.release(Math.max(0, WRITES_AHEAD - permits.availablePermits()));
                return acknowledged.get() > before;
              });
      threads.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
    }
  }

  private void work(int thread, Random random) {
    for (int i = 0; !isOver; i++) {
      permits.acquireUninterruptibly();
      Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
      String name = thread + "-" + i;
      try {
        boolean isApplied = write(kind, name, OWN + thread, COUNTER + random.nextInt(COUNTERS));
        writes.add(new Write(name, kind, isApplied ? Outcome.ACKNOWLEDGED : Outcome.REFUSED, ""));
        acknowledged.addAndGet(isApplied ? 1 : 0);
      } catch (VarveException e) {
        // The server cannot record a 429 or a 503, so a late copy of the proxy may still run.
        boolean isBusy = e.status() == 429 || e.status() == 503;
        Outcome outcome =
            e instanceof UnknownOutcomeException || isBusy ? Outcome.UNKNOWN : Outcome.REFUSED;
        writes.add(new Write(name, kind, outcome, e.code()));
      }
    }
  }

  /** Returns whether the write was applied. Deletes let the copy of a refused write succeed. */
  private boolean write(Kind kind, String name, String own, String counter) {
    VarveOperation trace = VarveOperation.add(RUNS + name, 1);
    switch (kind) {
      case PUT -> client.put(own, name);
      case PUT_IF_ABSENT -> {
        return client.putIfAbsent(own, name).applied();
      }
      case REPLACE -> {
        Optional<VarveEntry> entry = client.get(own);
        return entry.isPresent() && client.replace(entry.get(), name).applied();
      }
      case DELETE -> run(VarveOperation.delete(own), trace);
      case ADD -> run(trace);
      case APPEND -> run(VarveOperation.append(QUEUE, VarveValue.text(name)), trace);
      case POP ->
          run(VarveOperation.pop(VarveScan.prefix(QUEUE).pageSize(1)), trace)
              .popped(0)
              .forEach(entry -> popped.add(entry.text()));
      case TRANSACT ->
          client.transact(
              transaction -> {
                long count = transaction.get(counter).map(SharedClientWrites::number).orElse(0L);
                var _ = transaction.run(trace); // a step of its own, which the proxy may repeat
                transaction.put(counter, Long.toString(count + 1));
                return count;
              });
    }
    return true;
  }

  private OperationResults run(VarveOperation... operations) {
    return client.run(ConditionalTransaction.of(operations)).results();
  }

  private static long number(VarveEntry entry) {
    return Long.parseLong(entry.text());
  }

  /**
   * Stops the threads, and compares their outcomes with the store. Returns the counts for a log.
   */
  String verify(int serverPort) {
    stop();
    threads.forEach(CompletableFuture::join);
    Map<String, Long> runs = new HashMap<>();
    List<String> elements = new ArrayList<>(popped);
    long counted = 0;
    try (VarveClient direct = VarveClient.connect(URI.create("http://127.0.0.1:" + serverPort));
        Stream<VarveEntry> entries = direct.scan(VarveScan.all())) {
      for (VarveEntry entry : entries.toList()) {
        String key = entry.key().text();
        if (key.startsWith(RUNS)) {
          runs.put(key.substring(RUNS.length()), number(entry));
        } else if (key.startsWith(QUEUE)) {
          elements.add(entry.text());
        } else if (key.startsWith(COUNTER)) {
          counted += number(entry);
        }
      }
      for (int thread = 0; thread < THREADS; thread++) {
        direct.history(VarveKey.of(OWN + thread), MOST_VERSIONS).versions().stream()
            .flatMap(version -> version.value().stream())
            .forEach(value -> runs.merge(value.text(), 1L, Long::sum));
      }
    }
    assertThat(writes)
        .filteredOn(write -> !isRight(write, runs.getOrDefault(write.name(), 0L)))
        .extracting(write -> write + " ran " + runs.getOrDefault(write.name(), 0L) + " times")
        .isEmpty();
    assertThat(counted).as("the sum of the counters").isEqualTo(ran(Kind.TRANSACT, runs).count());
    long unseenPops = ran(Kind.POP, runs).filter(pop -> pop.outcome() == Outcome.UNKNOWN).count();
    List<String> appended = ran(Kind.APPEND, runs).map(Write::name).toList();
    assertThat(elements)
        .as("the elements that were popped or are still queued")
        .doesNotHaveDuplicates()
        .isSubsetOf(appended)
        .hasSizeGreaterThanOrEqualTo(appended.size() - (int) unseenPops);
    Map<String, Integer> counts = new TreeMap<>();
    writes.forEach(write -> counts.merge(write.outcome() + " " + write.error(), 1, Integer::sum));
    return counts.toString();
  }

  private static boolean isRight(Write write, long runs) {
    return switch (write.outcome()) {
      case ACKNOWLEDGED -> runs == 1;
      case REFUSED -> runs == 0;
      case UNKNOWN -> runs <= 1;
    };
  }

  private Stream<Write> ran(Kind kind, Map<String, Long> runs) {
    return writes.stream().filter(write -> write.kind() == kind && runs.containsKey(write.name()));
  }

  private void stop() {
    isOver = true;
    permits.release(THREADS);
  }

  @Override
  public void close() {
    stop();
    client.close();
    threads.forEach(thread -> thread.exceptionally(_ -> null).join());
  }
}
