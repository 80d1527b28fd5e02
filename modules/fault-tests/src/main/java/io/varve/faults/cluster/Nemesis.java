package io.varve.faults.cluster;

import io.varve.faults.cluster.Cluster.Leader;
import io.varve.faults.cluster.FaultReport.Round;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Injects one fault into a cluster, and repairs it. Not thread-safe. */
public final class Nemesis {
  private static final String ALL_PACKETS = "";
  private static final String LARGE_PACKETS = "meta length > 1000";
  private static final String EVERY_FIFTH_PACKET = "numgen random mod 100 < 20";
  private static final String FILE_LIMIT_BYTES = "4096";

  private final Cluster cluster;
  private final Fault fault;
  private final SplittableRandom random;
  private final Consumer<String> progress;
  private final Leader before;
  private final Node leader;
  private final Node victim;
  private final List<Node> others;

  /** Repeats a fault that comes and goes. Until it ends, no other thread changes the cluster. */
  private CompletableFuture<?> repetition = CompletableFuture.completedFuture(true);

  private volatile boolean isOver;

  /** A step that changes the cluster. */
  private interface Action {
    void run() throws IOException;
  }

  /**
   * Injects the fault, which lasts until {@link #repair}. {@code progress} gets a line for both.
   */
  public Nemesis(Cluster cluster, Fault fault, SplittableRandom random, Consumer<String> progress)
      throws IOException {
    this.cluster = cluster;
    this.fault = fault;
    this.random = random;
    this.progress = progress;
    before = cluster.awaitLeader();
    leader = before.node();
    victim = fault.hitsFollower() ? anyOf(cluster.allBut(leader)) : leader;
    others = cluster.allBut(victim);
    inject();
    progress.accept("injected; leader " + leader.id() + ", sound " + Node.idsOf(soundNodes()));
  }

  Node victim() {
    return victim;
  }

  /** Returns the nodes that must accept writes while the fault lasts. */
  List<Node> soundNodes() {
    return fault.soundNodes(cluster, victim);
  }

  private void inject() throws IOException {
    switch (fault) {
      case NONE -> {}
      case FLUSH, PRUNE, RESTORE ->
          throw new IllegalArgumentException("Only histories have the fault " + fault + ".");
      case KILL, KILL_LEADER, KILL_FOLLOWER, MOVE_LEADER, MOVE_FOLLOWER -> victim.kill();
      case REPLACE_LEADER, REPLACE_FOLLOWER -> {
        victim.kill();
        victim.deleteData();
      }
      case KILL_ALL -> cluster.nodes().parallelStream().forEach(Node::kill);
      case STOP_LEADER -> victim.stop();
      case PAUSE, PAUSE_LEADER, PAUSE_FOLLOWER -> victim.pause();
      case FAIL_LEADER_WRITES, FAIL_FOLLOWER_WRITES -> victim.limitFiles(FILE_LIMIT_BYTES);
      case TRANSFERS -> repeat(this::transfer);
      case CUT_LEADER, CUT_FOLLOWER, QUIET_CUT -> cut(victim, others, ALL_PACKETS);
      case CUT_ALL -> dropEverywhere(ALL_PACKETS);
      case DEAF_LEADER, DEAF_FOLLOWER -> drop(List.of(victim), others, ALL_PACKETS);
      case MUTE_LEADER -> drop(others, List.of(victim), ALL_PACKETS);
      case BRIDGE -> cut(victim, List.of(leader), ALL_PACKETS);
      case HTTP_CUT -> drop(List.of(victim), others, "tcp dport " + victim.httpPort());
      case LOSS -> dropEverywhere(EVERY_FIFTH_PACKET);
      case MTU_LEADER, MTU_FOLLOWER -> cut(victim, others, LARGE_PACKETS);
      case FLAP -> repeat(this::flap);
      case QUIET_PAUSE_CUT -> {
        victim.pause();
        cut(victim, others, ALL_PACKETS);
      }
      case STALL_LEADER_DISK, STALL_FOLLOWER_DISK -> cluster.disk(victim).stall();
      case FREEZE_LEADER_DISK -> cluster.disk(victim).freeze();
      case SLOW_LEADER_DISK -> repeat(this::stallForOneSecond);
      case FILL_LEADER_DISK -> cluster.disk(victim).fill();
    }
  }

  /** Repairs the fault, waits until all nodes serve, and adds that to the figures of the caller. */
  public Round repair(@Nullable Duration writesBack, Supplier<@Nullable Duration> longestWait)
      throws IOException {
    isOver = true;
    repetition.join();
    long beganNanos = System.nanoTime();
    cluster.heal();
    Duration start = restart();
    cluster.awaitWhole();
    Duration allServe = Waits.since(beganNanos);
    long terms = cluster.awaitLeader().term() - before.term();
    Round round = new Round(fault, writesBack, allServe, start, longestWait.get(), terms);
    progress.accept(round.summary());
    return round;
  }

  /** Brings the victim back, and returns how long it took processes to start. */
  private Duration restart() throws IOException {
    switch (fault) {
      case MOVE_LEADER, MOVE_FOLLOWER -> cluster.network().move(victim.id());
      case FAIL_LEADER_WRITES, FAIL_FOLLOWER_WRITES -> {
        if (victim.isAlive()) {
          victim.limitFiles("unlimited");
        }
      }
      case REPLACE_LEADER, REPLACE_FOLLOWER -> {
        Node member = anyOf(others);
        cluster.database().beforeEmptyStart(victim, member);
        Duration start = cluster.restartEnded();
        cluster.database().afterEmptyStart(victim, member);
        return start;
      }
      default -> {}
    }
    return cluster.restartEnded();
  }

  private void cut(Node node, List<Node> peers, String match) throws IOException {
    drop(List.of(node), peers, match);
    drop(peers, List.of(node), match);
  }

  private void dropEverywhere(String match) throws IOException {
    for (Node node : cluster.nodes()) {
      drop(List.of(node), cluster.allBut(node), match);
    }
  }

  private void drop(List<Node> receivers, List<Node> senders, String match) throws IOException {
    for (Node receiver : receivers) {
      cluster.network().drop(receiver.id(), Node.idsOf(senders), match);
    }
  }

  private void repeat(Action action) {
    repetition =
        CompletableFuture.runAsync(
            () -> {
              try {
                do {
                  action.run();
                } while (!isOver);
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            },
            Thread.ofVirtual()::start);
  }

  private void transfer() {
    Node current = currentLeader();
    cluster.database().transfer(current, anyOf(cluster.allBut(current)));
    sleepBetween(0, 1500);
  }

  /** Pauses or cuts off a node for about an election timeout, so that terms end as they begin. */
  private void flap() throws IOException {
    sleepBetween(0, 1000);
    Node current = currentLeader();
    if (random.nextBoolean()) {
      Node successor = anyOf(cluster.allBut(current));
      Thread.startVirtualThread(() -> cluster.database().transfer(current, successor));
      sleepBetween(0, 50);
    }
    Node node = random.nextBoolean() ? current : anyOf(cluster.allBut(current));
    if (random.nextBoolean()) {
      node.pause();
    } else {
      cut(node, cluster.allBut(node), ALL_PACKETS);
    }
    sleepBetween(500, 3000);
    cluster.heal();
  }

  private void stallForOneSecond() throws IOException {
    cluster.disk(victim).stall();
    Waits.sleep(Duration.ofSeconds(1));
    cluster.disk(victim).repair();
    Waits.sleep(Duration.ofMillis(20));
  }

  private Node currentLeader() {
    return cluster.leaderAmong(cluster.nodes()).map(Leader::node).orElse(leader);
  }

  private Node anyOf(List<Node> nodes) {
    return nodes.get(random.nextInt(nodes.size()));
  }

  private void sleepBetween(long minMs, long maxMs) {
    Waits.sleep(Duration.ofMillis(random.nextLong(minMs, maxMs)));
  }
}
