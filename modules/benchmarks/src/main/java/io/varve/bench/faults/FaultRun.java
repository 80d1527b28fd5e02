package io.varve.bench.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Lets one fault after the other happen to a group under load. */
public final class FaultRun {
  /** Longer than a slow machine takes to start a node; what waits for ever is still found. */
  private static final Duration PATIENCE = Duration.ofMinutes(4);

  private static final long LOOK_EVERY_MS = 10;
  private static final long LONGEST_MS = 8_000;
  private static final long NANOS_PER_MS = 1_000_000;

  private final Path directory;
  private final List<String> server;
  private final List<Fault> faults;
  private final int rounds;
  private final Duration longest;
  private final int clients;
  private final long seed;
  private final Consumer<String> progress;

  /** How long writes were away after each fault of a kind, in milliseconds. */
  private final Map<Fault, List<Long>> awayMs = new EnumMap<>(Fault.class);

  /**
   * A run.
   *
   * @param directory where the nodes keep their data
   * @param server the command that starts a server, without settings
   * @param faults one after the other, and then again; see {@link #faults}
   * @param longest no round begins after it
   * @param clients of each of four kinds
   * @param progress is told of each round
   */
  public FaultRun(
      Path directory,
      List<String> server,
      List<String> faults,
      int rounds,
      Duration longest,
      int clients,
      long seed,
      Consumer<String> progress) {
    this.directory = directory;
    this.server = List.copyOf(server);
    this.faults = faults.stream().map(Fault::valueOf).toList();
    this.rounds = rounds;
    this.longest = longest;
    this.clients = clients;
    this.seed = seed;
    this.progress = progress;
  }

  /** The names of all faults. */
  public static List<String> faults() {
    return Stream.of(Fault.values()).map(Fault::name).toList();
  }

  /** Runs until the last round, until time is up, or until something is wrong. */
  public FaultReport run() throws IOException {
    long began = System.nanoTime();
    SplittableRandom random = new SplittableRandom(seed);
    try (Group group = new Group(directory, server)) {
      await("the group is formed", group::isWhole);
      try (Work work = new Work(group, clients, seed)) {
        List<String> wrong = new ArrayList<>();
        int round = 0;
        try {
          while (round < rounds
              && work.wrong().isEmpty()
              && System.nanoTime() - began < longest.toNanos()) {
            run(group, work, random, round + 1);
            round++;
          }
          await("the group is whole", group::isWhole);
        } catch (IllegalStateException e) {
          wrong.add("In round " + (round + 1) + ": " + e.getMessage());
        }
        wrong.addAll(work.end());
        wrong.addAll(compareNodes(group));
        return new FaultReport(
            round,
            Duration.ofNanos(System.nanoTime() - began),
            work.acknowledged(),
            work.unknown(),
            work.reads(),
            awayMs,
            wrong);
      }
    }
  }

  private void run(Group group, Work work, SplittableRandom random, int round) throws IOException {
    Fault fault = faults.get((round - 1) % faults.size());
    int leader = group.leader();
    while (leader == 0) {
      pause();
      leader = group.leader();
    }
    group.cause(fault, leader);
    long at = System.nanoTime();
    if (fault.leavesMajority()) {
      await("writes are back after: " + fault.label(), () -> work.lastBegunNanos() > at);
      noteAway(fault, at);
      long lasts = random.nextLong(LONGEST_MS);
      await("", () -> System.nanoTime() - at > lasts * NANOS_PER_MS);
    }
    group.mend();
    long mended = System.nanoTime();
    await("writes are back after it was mended", () -> work.lastBegunNanos() > mended);
    if (!fault.leavesMajority()) {
      noteAway(fault, at);
    }
    await("the group is whole after: " + fault.label(), group::isWhole);
    progress.accept(
        "round " + round + ": " + fault.label() + ", " + work.acknowledged() + " acknowledged");
  }

  private void noteAway(Fault fault, long at) {
    awayMs
        .computeIfAbsent(fault, _ -> new ArrayList<>())
        .add((System.nanoTime() - at) / NANOS_PER_MS);
  }

  /** What the nodes have must be the same, byte for byte. */
  private static List<String> compareNodes(Group group) {
    String page = "/v1/entries?prefix=&limit=1000&consistency=local";
    String first = group.get(group.nodes().getFirst(), page);
    List<String> wrong = new ArrayList<>();
    for (Node node : group.nodes()) {
      try {
        await("", () -> group.get(node, page).equals(group.get(group.nodes().getFirst(), page)));
      } catch (IllegalStateException _) {
        wrong.add("Node " + node.id() + " has other data than node n1.");
      }
    }
    if (first.isEmpty()) {
      wrong.add("Node n1 cannot be read.");
    }
    return wrong;
  }

  private static void await(String what, BooleanSupplier condition) {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > end) {
        throw new IllegalStateException("Not within " + PATIENCE + ": " + what);
      }
      pause();
    }
  }

  private static void pause() {
    try {
      Thread.sleep(LOOK_EVERY_MS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted");
    }
  }
}
