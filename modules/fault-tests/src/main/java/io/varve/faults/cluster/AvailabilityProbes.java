package io.varve.faults.cluster;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Measures availability from its creation on, with writes and reads at each running node. A request
 * does not wait for the one before it, so one that hangs does not hide the end of an outage.
 */
final class AvailabilityProbes implements AutoCloseable {
  /** How long a request waits for a response. */
  static final Duration TIMEOUT = Duration.ofSeconds(40);

  private static final Duration WRITE_INTERVAL = Duration.ofMillis(250);
  private static final int WRITES_PER_READ = 4;

  private final Cluster cluster;
  private final long beganNanos = System.nanoTime();
  private final Map<Node, Acknowledgments> writes = new HashMap<>();
  private final AtomicLong longestWaitNanos = new AtomicLong();
  private final ExecutorService senders = Executors.newVirtualThreadPerTaskExecutor();
  private volatile boolean isOver;

  AvailabilityProbes(Cluster cluster) {
    this.cluster = cluster;
    cluster.nodes().forEach(node -> writes.put(node, new Acknowledgments()));
    cluster.nodes().forEach(node -> senders.execute(() -> probe(node)));
  }

  private void probe(Node node) {
    try (ExecutorService requests = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int tick = 0; !isOver; tick++) {
        if (node.isRunning()) {
          requests.execute(() -> timed(() -> write(node)));
          if (tick % WRITES_PER_READ == 0) {
            requests.execute(() -> timed(() -> cluster.read(node.api(TIMEOUT))));
          }
        }
        Waits.sleep(WRITE_INTERVAL);
      }
    }
  }

  private void write(Node node) {
    if (cluster.write(node.api(TIMEOUT))) {
      writesOf(node).add(Waits.since(beganNanos));
    }
  }

  private void timed(Runnable request) {
    long sentNanos = System.nanoTime();
    request.run();
    longestWaitNanos.accumulateAndGet(System.nanoTime() - sentNanos, Math::max);
  }

  private Acknowledgments writesOf(Node node) {
    return Objects.requireNonNull(writes.get(node));
  }

  /** Returns when the last of these nodes accepted writes again; empty unless all do now. */
  Optional<Duration> writesBack(List<Node> nodes) {
    Duration now = Waits.since(beganNanos);
    List<Duration> times =
        nodes.stream().flatMap(node -> writesOf(node).backAt(now).stream()).toList();
    return times.size() < nodes.size() ? Optional.empty() : times.stream().max(Duration::compareTo);
  }

  /** Ends the probes, and returns the longest time that one waited for a response or an error. */
  Duration finish() {
    close();
    return Duration.ofNanos(longestWaitNanos.get());
  }

  /** Sends no more requests, and waits for those that are pending. */
  @Override
  public void close() {
    isOver = true;
    senders.close();
  }
}
