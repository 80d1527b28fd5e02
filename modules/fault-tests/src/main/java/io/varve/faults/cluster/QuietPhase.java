package io.varve.faults.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * A time in which clients only read, to expose stale reads that any write would hide. A leader that
 * has confirmed its leadership once for its commit index might never confirm it again. So the
 * followers are silent for a moment, which makes a read ask for that confirmation. Then the leader
 * is cut off, its successor acknowledges a single write, and the old leader is asked for it.
 */
final class QuietPhase implements AutoCloseable {
  /** Longer than the leader's lease, and shorter than most election timeouts. */
  private static final Duration HICCUP = Duration.ofSeconds(1);

  /** Long enough for a request to reach a node that may not respond yet. */
  private static final Duration DELIVERY = Duration.ofMillis(150);

  private static final Duration SETTLING = Duration.ofSeconds(1);
  private static final int READS = 8;

  private final Cluster cluster;
  private final Workload work;
  private final ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor();

  /** Suspends the clients that write, until {@link #close}. */
  QuietPhase(Cluster cluster, Workload work) {
    this.cluster = cluster;
    this.work = work;
    work.writing.writeLock().lock();
  }

  /** Pauses all followers for a moment, during which the leader gets a read. */
  void hiccup(Node leader) throws IOException {
    Waits.sleep(SETTLING);
    for (Node follower : cluster.allBut(leader)) {
      follower.pause();
    }
    Waits.sleep(HICCUP);
    readers.execute(() -> work.readAt(leader));
    Waits.sleep(DELIVERY);
    cluster.heal();
    Waits.sleep(SETTLING);
  }

  /** Writes once at the leader that these nodes elect; returns how long that took, if they do. */
  Optional<Duration> writeOnce(List<Node> nodes, Duration limit) {
    long beganNanos = System.nanoTime();
    boolean isWritten =
        Waits.holdsWithin(
            limit,
            () -> cluster.leaderAmong(nodes).filter(each -> work.writeAt(each.node())).isPresent());
    return isWritten ? Optional.of(Waits.since(beganNanos)) : Optional.empty();
  }

  /** Reads at the old leader. If it is paused, the reads are the first thing that it sees. */
  void readAt(Node oldLeader) throws IOException {
    for (int i = 0; i < READS; i++) {
      readers.execute(() -> work.readAt(oldLeader));
    }
    Waits.sleep(DELIVERY);
    oldLeader.resume();
    Waits.sleep(SETTLING);
  }

  @Override
  public void close() {
    readers.shutdown();
    work.writing.writeLock().unlock();
  }
}
