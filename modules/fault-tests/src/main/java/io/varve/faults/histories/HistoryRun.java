package io.varve.faults.histories;

import io.varve.client.VarveClient;
import io.varve.faults.cluster.FaultTarget;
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
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Runs workloads side by side on a target, with one fault after the other, and records a history
 * for each workload and store. A restore undoes acknowledged writes on purpose and gives the store
 * a new id, so it ends the histories and begins new ones.
 */
public final class HistoryRun {
  private static final Duration LOOK_EVERY = Duration.ofMillis(20);

  /**
   * What a run does.
   *
   * @param faults in this order, and then again; see {@link #faults}
   * @param rounds the number of faults
   * @param transactions that each workload must have acknowledged before and after each fault
   * @param hold the longest time for which a fault lasts; the shortest is half of it
   * @param clients for each workload
   * @param pace the most transactions per second, for each workload
   * @param isolation of interactive transactions
   * @param token a bearer token, or empty
   */
  public record Plan(
      List<Workload> workloads,
      List<String> faults,
      int rounds,
      int transactions,
      Duration hold,
      int clients,
      int pace,
      String isolation,
      String token,
      long seed) {}

  private final Plan plan;
  private final FaultTarget target;
  private final @Nullable VarveClient shared;
  private final Servers servers;
  private final Path directory;
  private final SplittableRandom random;
  private final String prefix = "histories/" + UUID.randomUUID() + "/";
  private final Map<Workload, AtomicLong> values = new EnumMap<>(Workload.class);
  private final List<Clients> running = new ArrayList<>();
  private final List<Path> files = new ArrayList<>();

  private HistoryRun(
      Plan plan,
      FaultTarget target,
      @Nullable VarveClient shared,
      Servers servers,
      Path directory) {
    this.plan = plan;
    this.target = target;
    this.shared = shared;
    this.servers = servers;
    this.directory = directory;
    this.random = new SplittableRandom(plan.seed);
  }

  /** Returns the faults that can happen to a target. A running service gets none. */
  public static List<String> faults(FaultTarget target) {
    List<String> faults = new ArrayList<>(target.faults());
    if (!faults.isEmpty()) {
      faults.addAll(List.of("flush", "prune"));
      if (target.uris().size() == 1) { // a cluster is restored while it is stopped
        faults.add("restore");
      }
    }
    return faults;
  }

  /** Throws {@link IllegalArgumentException} unless a running service lets the token read. */
  public static void requireAccess(FaultTarget target, String token) {
    try (Servers servers = new Servers(target, token)) {
      servers.nodes().getFirst().withTimeout(Duration.ofMinutes(1)).get("/v1/kv/histories/none");
    } catch (Api.Failure e) {
      throw new IllegalArgumentException(
          "The service at " + target.uris().getFirst() + " cannot be used: " + e.getMessage(), e);
    }
  }

  /**
   * Records histories into a directory, and returns their files. Throws {@link
   * IllegalArgumentException} if the plan has a fault that the target lacks.
   */
  public static List<Path> record(
      Plan plan, FaultTarget target, Path directory, Consumer<String> progress) throws IOException {
    return record(plan, target, null, directory, progress);
  }

  /** Records histories whose transactions all go through {@code shared}, unless that is null. */
  static List<Path> record(
      Plan plan,
      FaultTarget target,
      @Nullable VarveClient shared,
      Path directory,
      Consumer<String> progress)
      throws IOException {
    if (!faults(target).containsAll(plan.faults)) {
      throw new IllegalArgumentException("The faults of this target are " + faults(target) + ".");
    }
    Files.createDirectories(directory);
    try (Servers servers = new Servers(target, plan.token)) {
      HistoryRun run = new HistoryRun(plan, target, shared, servers, directory);
      try {
        run.run(progress);
        return run.files;
      } finally {
        run.closeHistories();
      }
    }
  }

  private void run(Consumer<String> progress) throws IOException {
    await("the target is ready", target::isWhole);
    beginHistories();
    awaitTransactions();
    for (int round = 0; round < plan.rounds; round++) {
      String fault = plan.faults.isEmpty() ? "none" : plan.faults.get(round % plan.faults.size());
      progress.accept("round " + (round + 1) + ": " + fault);
      switch (fault) {
        case "none" -> {}
        case "flush" -> maintain(fault, api -> api.post("/v1/admin/flush"));
        case "prune" ->
            maintain(
                fault,
                api -> api.post("/v1/admin/prune", Map.of("keepVersions", 1, "keepAge", "PT0S")));
        case "restore" -> restore();
        default -> disturb(fault);
      }
      awaitTransactions();
    }
    running.forEach(clients -> clients.finish(servers));
  }

  private void beginHistories() throws IOException {
    int store = files.size() / plan.workloads.size() + 1;
    for (Workload workload : plan.workloads) {
      Path file = directory.resolve(workload.label() + "-" + store + ".edn");
      AtomicLong last = values.computeIfAbsent(workload, _ -> new AtomicLong());
      files.add(file);
      running.add(new Clients(plan, shared, workload, prefix, last, file));
      running.getLast().start(servers, random);
    }
  }

  private void closeHistories() throws IOException {
    for (Clients clients : running) {
      clients.close();
    }
    running.clear();
  }

  private void disturb(String fault) throws IOException {
    await("the target is whole before " + fault, target::isWhole);
    note("start-" + fault, Edn.NIL);
    target.cause(fault);
    long longest = plan.hold.toNanos();
    long end = System.nanoTime() + random.nextLong(longest / 2, longest + 1);
    await("the fault is over", () -> System.nanoTime() - end > 0);
    target.mend();
    await("the target is whole after " + fault, target::isWhole);
    note("stop-" + fault, Edn.NIL);
  }

  private void maintain(String job, Servers.Call<JsonNode> call) {
    note("start-" + job, Edn.NIL);
    List<Long> versions = new ArrayList<>();
    for (Api node : servers.nodes()) {
      versions.add(Servers.patiently(node, call).required("versions").asLong());
    }
    note("stop-" + job, Edn.map("versions", versions));
  }

  /** Takes a checkpoint under load, and restores it once there are later writes to undo. */
  private void restore() throws IOException {
    JsonNode checkpoint = servers.patiently(api -> api.post("/v1/admin/checkpoints"));
    long revision = checkpoint.required("revision").asLong();
    note("checkpoint", revision);
    awaitTransactions();
    running.forEach(clients -> clients.finish(servers));
    String path = "/v1/admin/checkpoints/" + checkpoint.required("id").asString() + "/restore";
    Map<String, ?> replaced = Map.of("storeId", checkpoint.required("storeId").asString());
    servers.patiently(api -> api.post(path, replaced));
    running.forEach(clients -> clients.noteRestored(servers, revision));
    closeHistories();
    beginHistories();
  }

  private void note(String function, Object value) {
    running.forEach(clients -> clients.note(function, value));
  }

  private void awaitTransactions() {
    List<Long> before = running.stream().map(Clients::acknowledged).toList();
    for (int i = 0; i < running.size(); i++) {
      Clients clients = running.get(i);
      while (clients.acknowledged() < before.get(i) + plan.transactions) {
        long sofar = clients.acknowledged();
        await("a transaction is acknowledged", () -> clients.acknowledged() > sofar);
      }
    }
  }

  private static void await(String what, BooleanSupplier condition) {
    long began = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - began > Servers.PATIENCE.toNanos()) {
        throw new IllegalStateException("Not within " + Servers.PATIENCE + ": " + what);
      }
      LockSupport.parkNanos(LOOK_EVERY.toNanos());
    }
  }
}
