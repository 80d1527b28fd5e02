package io.varve.faults.cluster;

import io.varve.faults.cluster.FaultReport.Round;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Injects one fault after the other into a cluster under load. */
public final class FaultRun {
  /**
   * What a run does.
   *
   * @param faults one for each round
   * @param hold how long a fault lasts
   * @param giveUp how much longer a fault lasts while the sound nodes accept no writes, before it
   *     counts as an outage
   */
  public record Plan(List<Fault> faults, Duration hold, Duration giveUp, long seed) {

    /** Returns a plan in which each fault happens once, in random order, before any repeats. */
    public static Plan shuffled(
        List<Fault> faults, int rounds, Duration hold, Duration giveUp, long seed) {
      SplittableRandom random = new SplittableRandom(seed);
      List<Fault> all = new ArrayList<>();
      while (all.size() < rounds) {
        all.addAll(faults);
        Collections.shuffle(all.subList(all.size() - faults.size(), all.size()), random);
      }
      return new Plan(all.subList(0, rounds), hold, giveUp, seed);
    }
  }

  /** Longer than the leader's lease, and shorter than most election timeouts. */
  private static final Duration HICCUP = Duration.ofSeconds(1);

  /** Long enough for a request to reach a node that may not respond yet. */
  private static final Duration DELIVERY = Duration.ofMillis(150);

  private static final Duration SETTLING = Duration.ofSeconds(1);
  private static final int QUIET_READS = 8;

  private final Plan plan;
  private final Cluster cluster;
  private final @Nullable Workload work;
  private final Consumer<String> progress;
  private final SplittableRandom random;
  private final List<String> wrong = new ArrayList<>();
  private final List<String> outages = new ArrayList<>();

  private String stage = "Start";

  /**
   * Prepares a run on a cluster that serves.
   *
   * @param work the checking clients, or null
   * @param progress receives a line for each injection, repair and failure
   */
  public FaultRun(Plan plan, Cluster cluster, @Nullable Workload work, Consumer<String> progress) {
    this.plan = plan;
    this.cluster = cluster;
    this.work = work;
    this.progress = progress;
    random = new SplittableRandom(plan.seed);
  }

  /** Runs until the last round, or until the cluster does not recover. */
  public FaultReport run() throws IOException {
    long beganNanos = System.nanoTime();
    List<Round> rounds = new ArrayList<>();
    try {
      for (Fault fault : plan.faults) {
        stage = "Round " + (rounds.size() + 1) + ", " + fault;
        progress.accept(stage);
        rounds.add(
            fault.isQuiet() ? runQuietRound(fault, Objects.requireNonNull(work)) : runRound(fault));
        collectWrong();
      }
      stage = "Final check";
      if (work != null) {
        work.stopClients();
        work.checkData();
      }
    } catch (IOException | IllegalStateException e) {
      failWithOutage(Objects.requireNonNullElse(e.getMessage(), e.toString()));
    }
    FaultReport.Load load = work == null ? null : work.conclude();
    collectWrong();
    return new FaultReport(rounds, Waits.since(beganNanos), load, wrong, outages);
  }

  private Round runRound(Fault fault) throws IOException {
    Nemesis nemesis = inject(fault);
    List<Node> sound = nemesis.soundNodes();
    try (AvailabilityProbes probes = new AvailabilityProbes(cluster)) {
      Waits.sleep(plan.hold);
      Duration writesBack =
          sound.isEmpty() ? null : awaitWrites(sound, () -> probes.writesBack(sound));
      return nemesis.repair(writesBack, probes::finish);
    }
  }

  /**
   * Lets clients only read, to expose stale reads that any write would hide. A leader that has
   * confirmed its leadership once for its commit index might never confirm it again. So the
   * followers are silent for a moment, which makes a read ask for it. Then the leader is cut off,
   * its successor acknowledges a single write, and the old leader is asked for that write.
   */
  private Round runQuietRound(Fault fault, Workload clients) throws IOException {
    clients.writing.writeLock().lock();
    try {
      hiccup(cluster.awaitLeader().node(), clients);
      Nemesis nemesis = inject(fault);
      List<Node> sound = nemesis.soundNodes();
      long beganNanos = System.nanoTime();
      Duration writesBack =
          awaitWrites(
              sound,
              () ->
                  cluster
                      .leaderAmong(sound)
                      .filter(successor -> clients.writeAt(successor.node()))
                      .map(_ -> Waits.since(beganNanos)));
      for (int i = 0; i < QUIET_READS; i++) {
        Thread.startVirtualThread(() -> clients.readAt(nemesis.victim()));
      }
      Waits.sleep(DELIVERY);
      nemesis.victim().resume(); // if it was paused, the reads are the first thing that it sees
      Waits.sleep(SETTLING);
      return nemesis.repair(writesBack, () -> null);
    } finally {
      clients.writing.writeLock().unlock();
    }
  }

  /** Pauses all followers for a moment, during which the leader gets a read. */
  private void hiccup(Node leader, Workload clients) throws IOException {
    Waits.sleep(SETTLING);
    for (Node follower : cluster.allBut(leader)) {
      follower.pause();
    }
    Waits.sleep(HICCUP);
    Thread.startVirtualThread(() -> clients.readAt(leader));
    Waits.sleep(DELIVERY);
    cluster.heal();
    Waits.sleep(SETTLING);
  }

  private Nemesis inject(Fault fault) throws IOException {
    return new Nemesis(
        cluster, fault, random.split(), line -> progress.accept(stage + ": " + line));
  }

  private @Nullable Duration awaitWrites(List<Node> sound, Supplier<Optional<Duration>> back) {
    Optional<Duration> time = Waits.resultWithin(plan.giveUp, back);
    if (time.isEmpty()) {
      failWithOutage("writes did not come back on all of " + Node.idsOf(sound) + ".");
    }
    return time.orElse(null);
  }

  /** The message may be all that is left of a run in CI, so it describes the nodes. */
  private void failWithOutage(String what) {
    fail(outages, what + "\n" + cluster.describe());
  }

  private void collectWrong() {
    if (work != null) {
      work.takeWrong().stream().distinct().forEach(each -> fail(wrong, each));
    }
  }

  private void fail(List<String> failures, String failure) {
    failures.add(stage + ": " + failure);
    progress.accept("FAIL " + failures.getLast());
  }
}
