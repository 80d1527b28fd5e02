package io.varve.faults.histories;

import io.varve.faults.cluster.Api;
import io.varve.faults.cluster.Cluster;
import io.varve.faults.cluster.Fault;
import io.varve.faults.cluster.Nemesis;
import io.varve.faults.cluster.Waits;
import io.varve.faults.histories.Txn.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Runs workloads side by side, and records a history for each workload and store. A restore undoes
 * acknowledged writes on purpose and gives the store a new id, so it ends the histories and begins
 * new ones.
 */
public final class HistoryRun implements AutoCloseable {

  /**
   * What the clients do.
   *
   * @param transactions that each workload must have acknowledged before and after each fault
   * @param clients for each workload
   * @param pace the most transactions per second, for each workload
   * @param isolation of interactive transactions
   */
  public record Plan(
      List<Workload> workloads,
      int transactions,
      int clients,
      int pace,
      String isolation,
      long seed) {}

  private final Plan plan;
  private final List<Api> nodes;
  private final Attempt.Runner runner;
  private final Function<Supplier<Outcome>, Outcome> gate;
  private final Path directory;
  private final SplittableRandom random;
  private final String prefix = "histories/" + UUID.randomUUID() + "/";
  private final Map<Workload, AtomicLong> values = new EnumMap<>(Workload.class);
  private final List<Clients> running = new ArrayList<>();
  private final List<Path> files = new ArrayList<>();

  /** Prepares histories in a directory. */
  public HistoryRun(Plan plan, List<Api> nodes, Path directory) {
    this(plan, nodes, Attempt::run, Supplier::get, directory);
  }

  HistoryRun(
      Plan plan,
      List<Api> nodes,
      Attempt.Runner runner,
      Function<Supplier<Outcome>, Outcome> gate,
      Path directory) {
    this.plan = plan;
    this.nodes = nodes;
    this.runner = runner;
    this.gate = gate;
    this.directory = directory;
    this.random = new SplittableRandom(plan.seed);
  }

  /** Returns the faults that histories can have. A cluster is only restored while it is stopped. */
  public static List<Fault> faults(boolean isCluster) {
    return isCluster
        ? Stream.concat(
                Fault.available().stream().filter(fault -> !fault.isQuiet()),
                Stream.of(Fault.FLUSH, Fault.PRUNE))
            .toList()
        : List.of(Fault.KILL, Fault.PAUSE, Fault.FLUSH, Fault.PRUNE, Fault.RESTORE);
  }

  /** Records rounds without faults, and returns the files. */
  public List<Path> record(int rounds) throws IOException {
    begin();
    for (int round = 0; round <= rounds; round++) {
      awaitTransactions();
    }
    finish();
    return files;
  }

  /**
   * Records rounds with faults, and returns the files. Throws {@link IllegalStateException} if the
   * nodes do not recover.
   *
   * @param faults in this order, and then again
   * @param hold the longest time for which a fault lasts; the shortest is half of it
   */
  public List<Path> record(
      Cluster cluster, List<Fault> faults, int rounds, Duration hold, Consumer<String> progress)
      throws IOException {
    begin();
    awaitTransactions();
    for (int round = 0; round < rounds; round++) {
      Fault fault = faults.get(round % faults.size());
      String stage = "Round " + (round + 1) + ", " + fault;
      progress.accept(stage);
      try {
        runRound(cluster, fault, hold, line -> progress.accept(stage + ": " + line));
      } catch (IOException | IllegalStateException e) {
        throw new IllegalStateException(stage + ": " + e + "\n" + cluster.describe(), e);
      }
    }
    finish();
    return files;
  }

  private void runRound(Cluster cluster, Fault fault, Duration hold, Consumer<String> progress)
      throws IOException {
    switch (fault) {
      case NONE -> {}
      case FLUSH -> maintain(fault, api -> api.post("/v1/admin/flush"));
      case PRUNE ->
          maintain(
              fault,
              api -> api.post("/v1/admin/prune", Map.of("keepVersions", 1, "keepAge", "PT0S")));
      case RESTORE -> restore();
      default -> {
        note("start-" + fault, Edn.NIL);
        Nemesis nemesis = new Nemesis(cluster, fault, random.split(), progress);
        Waits.sleep(Duration.ofNanos(random.nextLong(hold.toNanos() / 2, hold.toNanos() + 1)));
        var _ = nemesis.repair(null, () -> null);
        note("stop-" + fault, Edn.NIL);
      }
    }
    awaitTransactions();
  }

  /** Begins a history for each workload, and starts its clients. */
  void begin() throws IOException {
    int store = files.size() / plan.workloads.size() + 1;
    for (Workload workload : plan.workloads) {
      Path file = Files.createDirectories(directory).resolve(workload + "-" + store + ".edn");
      AtomicLong last = values.computeIfAbsent(workload, _ -> new AtomicLong());
      files.add(file);
      running.add(new Clients(plan, runner, gate, workload, prefix, last, file));
      running.getLast().start(nodes, random);
    }
  }

  /** Stops the clients, and completes their histories with the state of the store. */
  void finish() {
    running.forEach(clients -> clients.finish(nodes.getFirst()));
  }

  List<Path> files() {
    return files;
  }

  private void maintain(Fault job, Api.Call<JsonNode> call) {
    note("start-" + job, Edn.NIL);
    List<Long> versions =
        nodes.stream().map(node -> node.patiently(call).required("versions").asLong()).toList();
    note("stop-" + job, Edn.map("versions", versions));
  }

  /** Takes a checkpoint under load, and restores it once there are later writes to undo. */
  private void restore() throws IOException {
    Api node = nodes.getFirst();
    JsonNode checkpoint = node.patiently(api -> api.post("/v1/admin/checkpoints"));
    long revision = checkpoint.required("revision").asLong();
    note("checkpoint", revision);
    awaitTransactions();
    finish();
    String path = "/v1/admin/checkpoints/" + checkpoint.required("id").asString() + "/restore";
    Map<String, ?> replaced = Map.of("storeId", checkpoint.required("storeId").asString());
    node.patiently(api -> api.post(path, replaced));
    running.forEach(clients -> clients.noteRestored(node, revision));
    close();
    begin();
  }

  private void note(String function, Object value) {
    running.forEach(clients -> clients.recorder.note(function, value));
  }

  private void awaitTransactions() {
    List<Long> before = running.stream().map(Clients::acknowledged).toList();
    for (int i = 0; i < running.size(); i++) {
      Clients clients = running.get(i);
      while (clients.acknowledged() < before.get(i) + plan.transactions) {
        long sofar = clients.acknowledged();
        if (!Waits.holdsWithin(Api.PATIENCE, () -> clients.acknowledged() > sofar)) {
          throw new IllegalStateException("No transaction was acknowledged in " + Api.PATIENCE);
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    for (Clients clients : running) {
      clients.close();
    }
    running.clear();
  }
}
