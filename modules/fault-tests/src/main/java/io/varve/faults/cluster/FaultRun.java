package io.varve.faults.cluster;

import io.varve.faults.cluster.Cluster.Leader;
import io.varve.faults.cluster.FaultReport.Round;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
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
   * @param hold gives the time for which the next fault lasts
   * @param giveUp how much longer a fault lasts while the sound nodes accept no writes, before it
   *     counts as an outage; null if the run does not measure availability
   */
  public record Plan(
      List<Fault> faults, Supplier<Duration> hold, @Nullable Duration giveUp, long seed) {

    /** Returns a plan in which each fault happens once, in random order, before any repeats. */
    public static Plan shuffled(
        List<Fault> faults, int rounds, Duration hold, Duration giveUp, long seed) {
      SplittableRandom random = new SplittableRandom(seed);
      List<Fault> all = new ArrayList<>();
      while (all.size() < rounds) {
        all.addAll(faults);
        Collections.shuffle(all.subList(all.size() - faults.size(), all.size()), random);
      }
      return new Plan(all.subList(0, rounds), () -> hold, giveUp, seed);
    }
  }

  /** Surrounds each round, so that a recorder can note the fault or perform the fault itself. */
  public interface Wrapper {
    void run(Fault fault, Nemesis.Action round) throws IOException;
  }

  private final Plan plan;
  private final Cluster cluster;
  private final @Nullable Workload work;
  private final Consumer<String> progress;
  private final SplittableRandom random;
  private final List<Round> rounds = new ArrayList<>();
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
  public FaultReport run(Wrapper wrapper) throws IOException {
    long beganNanos = System.nanoTime();
    try {
      for (int i = 0; i < plan.faults.size(); i++) {
        Fault fault = plan.faults.get(i);
        stage = "Round " + (i + 1) + ", " + fault;
        progress.accept(stage);
        wrapper.run(
            fault,
            () -> {
              rounds.add(fault.isQuiet() ? runQuietRound(fault) : runRound(fault));
              progress.accept(stage + ": " + rounds.getLast().summary());
            });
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
    Leader before = cluster.awaitLeader();
    Nemesis nemesis = inject(fault, before.node());
    if (plan.giveUp == null) {
      Waits.sleep(plan.hold.get());
      return repair(fault, nemesis, before, null, null);
    }
    try (AvailabilityProbes probes = new AvailabilityProbes(cluster)) {
      Waits.sleep(plan.hold.get());
      return repair(fault, nemesis, before, awaitWrites(probes, nemesis.soundNodes()), probes);
    }
  }

  private @Nullable Duration awaitWrites(AvailabilityProbes probes, List<Node> sound) {
    List<Duration> back = new ArrayList<>();
    if (!sound.isEmpty()
        && !Waits.holdsWithin(
            Objects.requireNonNull(plan.giveUp),
            () -> probes.writesBack(sound).map(back::add).isPresent())) {
      failWithoutWrites(sound);
    }
    return back.isEmpty() ? null : back.getFirst();
  }

  private Round runQuietRound(Fault fault) throws IOException {
    try (QuietPhase quiet = new QuietPhase(cluster, Objects.requireNonNull(work))) {
      quiet.hiccup(cluster.awaitLeader().node());
      Leader before = cluster.awaitLeader();
      Nemesis nemesis = inject(fault, before.node());
      Duration writesBack =
          quiet.writeOnce(nemesis.soundNodes(), Objects.requireNonNull(plan.giveUp)).orElse(null);
      if (writesBack == null) {
        failWithoutWrites(nemesis.soundNodes());
      }
      quiet.readAt(before.node());
      return repair(fault, nemesis, before, writesBack, null);
    }
  }

  private Nemesis inject(Fault fault, Node leader) throws IOException {
    Nemesis nemesis = new Nemesis(cluster, fault, leader, random.split());
    nemesis.inject();
    progress.accept(
        stage + ": injected; leader " + leader.id() + ", sound " + idsOf(nemesis.soundNodes()));
    return nemesis;
  }

  private static List<String> idsOf(List<Node> nodes) {
    return nodes.stream().map(Node::id).toList();
  }

  private Round repair(
      Fault fault,
      Nemesis nemesis,
      Leader before,
      @Nullable Duration writesBack,
      @Nullable AvailabilityProbes probes)
      throws IOException {
    nemesis.finish();
    long beganNanos = System.nanoTime();
    Duration start = nemesis.repair();
    cluster.awaitWhole();
    Duration allServe = Waits.since(beganNanos);
    long terms = cluster.awaitLeader().term() - before.term();
    return new Round(
        fault, writesBack, allServe, start, probes == null ? null : probes.finish(), terms);
  }

  private void failWithoutWrites(List<Node> sound) {
    failWithOutage("writes did not come back on all of " + idsOf(sound) + ".");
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
