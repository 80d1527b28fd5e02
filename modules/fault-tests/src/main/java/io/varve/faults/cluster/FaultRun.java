package io.varve.faults.cluster;

import io.varve.faults.cluster.Cluster.Leader;
import io.varve.faults.cluster.FaultReport.Round;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Injects one fault after the other into a cluster under load. */
public final class FaultRun {
  /**
   * What a run does.
   *
   * @param faults each happens once, in random order, before any happens again
   * @param rounds the number of faults
   * @param hold how long a fault lasts, unless the sound nodes accept no writes by then
   * @param giveUp how much longer it then lasts before it counts as an outage
   * @param pace the most steps per second of all checking clients together
   */
  public record Plan(
      List<Fault> faults, int rounds, Duration hold, Duration giveUp, int pace, long seed) {}

  private final Plan plan;
  private final Cluster cluster;
  private final @Nullable Workload work;
  private final Consumer<String> progress;
  private final SplittableRandom random;
  private final List<Round> rounds = new ArrayList<>();
  private final List<String> wrong = new ArrayList<>();
  private final List<String> outages = new ArrayList<>();

  private FaultRun(Plan plan, Cluster cluster, @Nullable Workload work, Consumer<String> progress) {
    this.plan = plan;
    this.cluster = cluster;
    this.work = work;
    this.progress = progress;
    random = new SplittableRandom(plan.seed);
  }

  /**
   * Starts a cluster, and runs until the last round or until the cluster does not recover.
   *
   * @param directory receives the data and the logs of the nodes
   * @param progress receives a line for each injection, repair and failure
   * @throws IllegalStateException if the cluster does not form
   */
  public static FaultReport run(
      Plan plan, ClusterSetup setup, Path directory, Consumer<String> progress) throws IOException {
    try (Cluster cluster = new Cluster(directory, setup, plan.faults)) {
      cluster.awaitWhole();
      try (Workload work = startClients(plan, setup, cluster)) {
        return new FaultRun(plan, cluster, work, progress).runRounds();
      }
    }
  }

  private static @Nullable Workload startClients(Plan plan, ClusterSetup setup, Cluster cluster) {
    SplittableRandom random = new SplittableRandom(plan.seed);
    if (setup.usesEtcdApi()) {
      return new EtcdWorkload(cluster, plan.pace, random);
    }
    return setup.product() == ClusterSetup.Product.VARVE
        ? new ClusterWorkload(cluster, plan.pace, random)
        : null;
  }

  private FaultReport runRounds() {
    long beganNanos = System.nanoTime();
    List<Fault> remaining = new ArrayList<>();
    String stage = "Start";
    try {
      while (rounds.size() < plan.rounds) {
        if (remaining.isEmpty()) {
          remaining.addAll(plan.faults);
          Collections.shuffle(remaining, random);
        }
        Fault fault = remaining.removeLast();
        stage = "Round " + (rounds.size() + 1) + ", " + fault.label();
        rounds.add(fault.isQuiet() ? runQuietRound(fault, stage) : runRound(fault, stage));
        progress.accept(stage + ": " + rounds.getLast().summary());
        collectWrong(stage);
      }
      stage = "Final check";
      if (work != null) {
        work.finish();
      }
    } catch (IOException | IllegalStateException e) {
      failWithOutage(stage + ": " + Objects.requireNonNullElse(e.getMessage(), e.toString()));
    }
    collectWrong(stage);
    return new FaultReport(
        rounds, Waits.since(beganNanos), work == null ? null : work.load(), wrong, outages);
  }

  private Round runRound(Fault fault, String stage) throws IOException {
    Leader before = cluster.awaitLeader();
    Nemesis nemesis = inject(fault, before.node(), stage);
    try (AvailabilityProbes probes = new AvailabilityProbes(cluster)) {
      Waits.sleep(plan.hold);
      Duration writesBack = awaitWrites(probes, nemesis.soundNodes(), stage);
      Recovery recovery = repair(nemesis);
      long terms = cluster.awaitLeader().term() - before.term();
      return new Round(
          fault, writesBack, recovery.allServe, recovery.start, probes.finish(), terms);
    }
  }

  private @Nullable Duration awaitWrites(
      AvailabilityProbes probes, List<Node> sound, String stage) {
    List<Duration> back = new ArrayList<>();
    if (!sound.isEmpty()
        && !Waits.holdsWithin(
            plan.giveUp, () -> probes.writesBack(sound).map(back::add).isPresent())) {
      failWithoutWrites(sound, stage);
    }
    return back.isEmpty() ? null : back.getFirst();
  }

  private Round runQuietRound(Fault fault, String stage) throws IOException {
    try (QuietPhase quiet = new QuietPhase(cluster, Objects.requireNonNull(work))) {
      quiet.hiccup(cluster.awaitLeader().node());
      Leader before = cluster.awaitLeader();
      Nemesis nemesis = inject(fault, before.node(), stage);
      Duration writesBack = quiet.writeOnce(nemesis.soundNodes(), plan.giveUp).orElse(null);
      if (writesBack == null) {
        failWithoutWrites(nemesis.soundNodes(), stage);
      }
      quiet.readAt(before.node());
      Recovery recovery = repair(nemesis);
      long terms = cluster.awaitLeader().term() - before.term();
      return new Round(fault, writesBack, recovery.allServe, recovery.start, null, terms);
    }
  }

  private Nemesis inject(Fault fault, Node leader, String stage) throws IOException {
    Nemesis nemesis = new Nemesis(cluster, fault, leader, random.split());
    nemesis.inject();
    progress.accept(
        stage + ": injected; leader " + leader.id() + ", sound " + idsOf(nemesis.soundNodes()));
    return nemesis;
  }

  private static List<String> idsOf(List<Node> nodes) {
    return nodes.stream().map(Node::id).toList();
  }

  private record Recovery(Duration allServe, Duration start) {}

  private Recovery repair(Nemesis nemesis) throws IOException {
    nemesis.finish();
    long beganNanos = System.nanoTime();
    Duration start = nemesis.repair();
    cluster.awaitWhole();
    return new Recovery(Waits.since(beganNanos), start);
  }

  private void failWithoutWrites(List<Node> sound, String stage) {
    failWithOutage(stage + ": writes did not come back on all of " + idsOf(sound) + ".");
  }

  /** The message may be all that is left of a run in CI, so it describes the nodes. */
  private void failWithOutage(String what) {
    fail(outages, what + "\n" + cluster.describe());
  }

  private void collectWrong(String stage) {
    if (work != null) {
      work.takeWrong().stream().distinct().forEach(each -> fail(wrong, stage + ": " + each));
    }
  }

  private void fail(List<String> failures, String failure) {
    failures.add(failure);
    progress.accept("FAIL " + failure);
  }
}
