package io.varve.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.ServerProcess;
import io.varve.client.ConditionalTransaction;
import io.varve.client.RetryPolicy;
import io.varve.client.VarveClient;
import io.varve.client.VarveKey;
import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import io.varve.client.VarveValue;
import io.varve.model.Sha256;
import io.varve.model.Value;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Writers that record each acknowledged commit, and the state that follows from these. A writer
 * repeats a commit under its idempotency key until it is acknowledged, so none has an unknown
 * outcome.
 */
@NullMarked
final class RecordedLoad implements AutoCloseable {
  private static final int WRITERS = 4;
  private static final int KEYS = 1000;
  private static final int LARGEST_VALUE_BYTES = 8 << 20;

  /** These keys are renewed, and the model does not learn their new expiry. */
  private static final String LEASES = "lease/";

  /** Everything that a reader sees of a key. */
  record Version(long revision, String contentType, long expiresAtMs, String sha256) {
    static Version of(long revision, VarveValue value) {
      long expiresAtMs = value.expiresAt().map(Instant::toEpochMilli).orElse(Value.NEVER);
      return new Version(revision, value.contentType(), expiresAtMs, Sha256.of(value.bytes()));
    }
  }

  record Commit(
      long sentMs, long acknowledgedMs, List<Consumer<NavigableMap<VarveKey, Version>>> writes) {}

  /** By revision. */
  final NavigableMap<Long, Commit> commits = new ConcurrentSkipListMap<>();

  private final VarveClient client;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Future<?>> writers = new ArrayList<>();
  private volatile boolean isStopped;

  /** Starts the writers. */
  RecordedLoad(VarveClient client, long seed) {
    this.client = client;
    for (int i = 0; i < WRITERS; i++) {
      Random random = new Random(seed * WRITERS + i);
      writers.add(threads.submit(() -> write(random)));
    }
  }

  /** Returns a client that outlasts every fault. */
  static VarveClient connect(List<URI> nodes) {
    return VarveClient.builder(nodes.getFirst(), nodes.stream().skip(1).toArray(URI[]::new))
        .retry(
            new RetryPolicy(
                Integer.MAX_VALUE,
                Duration.ofMillis(50),
                Duration.ofMillis(500),
                ServerProcess.PATIENCE.multipliedBy(2)))
        .build();
  }

  private int write(Random random) throws InterruptedException {
    int count = 0;
    for (; !isStopped; count++) {
      Thread.sleep(random.nextInt(40)); // sets the rate
      List<VarveOperation> operations = new ArrayList<>();
      for (int more = random.nextInt(4); more > 0; more--) {
        operations.add(operation(random));
      }
      operations.add(new VarveOperation.Put(key(random.nextInt(KEYS)), value(random)));
      long sentMs = System.currentTimeMillis();
      long revision =
          client
              .run(ConditionalTransaction.of(operations.toArray(VarveOperation[]::new)))
              .revision();
      var writes = operations.stream().map(operation -> effect(operation, revision)).toList();
      assertThat(commits.put(revision, new Commit(sentMs, System.currentTimeMillis(), writes)))
          .as("an earlier commit of revision %s", revision)
          .isNull();
    }
    return count;
  }

  private static VarveOperation operation(Random random) {
    int index = random.nextInt(KEYS);
    String lease = LEASES + index % 10;
    Duration ttl = Duration.ofMillis(random.nextInt(500, 5000));
    return switch (random.nextInt(20)) {
      case 0 -> VarveOperation.deleteRange(VarveScan.range(key(index), key(index + 10)));
      case 1, 2, 3 -> new VarveOperation.Delete(key(index));
      case 4, 5 -> VarveOperation.touch(lease, ttl);
      case 6 -> VarveOperation.put(lease, bytes(random, 2000).expiringAfter(ttl));
      case 7, 8, 9 ->
          new VarveOperation.Put(
              key(index),
              value(random).expiringAt(Instant.ofEpochMilli(System.currentTimeMillis()).plus(ttl)));
      default -> new VarveOperation.Put(key(index), value(random));
    };
  }

  private static VarveKey key(int index) {
    return VarveKey.of(new byte[] {(byte) 0xff, 0, (byte) (index >> 8), (byte) index});
  }

  private static VarveValue value(Random random) {
    int kind = random.nextInt(10_000);
    int length = random.nextInt(kind < 30 ? 500_000 : 300);
    return bytes(random, kind == 0 ? LARGEST_VALUE_BYTES : length)
        .as(random.nextBoolean() ? "image/png" : VarveValue.OCTET_STREAM);
  }

  private static VarveValue bytes(Random random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return VarveValue.of(bytes);
  }

  private static Consumer<NavigableMap<VarveKey, Version>> effect(
      VarveOperation operation, long revision) {
    return switch (operation) {
      case VarveOperation.Put(VarveKey key, VarveValue value) when isModeled(key) -> {
        Version version = Version.of(revision, value);
        yield state -> state.put(key, version);
      }
      case VarveOperation.Delete(VarveKey key) -> state -> state.remove(key);
      case VarveOperation.DeleteRange(VarveScan range) ->
          state -> state.subMap(range.start(), range.end()).clear();
      default -> _ -> {};
    };
  }

  private static boolean isModeled(VarveKey key) {
    return key.bytes()[0] != LEASES.charAt(0);
  }

  /** Asserts that the commits up to a revision give {@code state}, less keys that had expired. */
  void assertExplains(long revision, Map<VarveKey, Version> state) {
    NavigableMap<VarveKey, Version> expected = new TreeMap<>();
    for (Commit commit : commits.headMap(revision, true).values()) {
      commit.writes.forEach(write -> write.accept(expected));
    }
    var next = commits.ceilingEntry(revision);
    long latestMs = next == null ? System.currentTimeMillis() : next.getValue().acknowledgedMs;
    expected
        .entrySet()
        .removeIf(
            entry ->
                entry.getValue().expiresAtMs != Value.NEVER
                    && entry.getValue().expiresAtMs <= latestMs
                    && !state.containsKey(entry.getKey()));
    Map<VarveKey, Version> modeled = new TreeMap<>(state);
    modeled.keySet().removeIf(key -> !isModeled(key));
    assertSame(modeled, expected, "the recorded commits up to revision " + revision);
  }

  /** Names only the keys that differ. */
  static void assertSame(
      Map<VarveKey, Version> actual, Map<VarveKey, Version> expected, String what) {
    assertThat(
            Stream.concat(actual.keySet().stream(), expected.keySet().stream())
                .distinct()
                .filter(key -> !Objects.equals(actual.get(key), expected.get(key)))
                .map(key -> key + " is " + actual.get(key) + ", not " + expected.get(key)))
        .as("differences from %s", what)
        .isEmpty();
  }

  /** Waits for the last commits, and throws what has ended a writer. */
  void finish() throws InterruptedException, ExecutionException {
    isStopped = true;
    for (Future<?> writer : writers) {
      var _ = writer.get();
    }
  }

  /** Abandons the commits that are not acknowledged yet. */
  @Override
  public void close() {
    isStopped = true;
    var _ = threads.shutdownNow();
    threads.close();
  }
}
