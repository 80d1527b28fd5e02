package io.varve.faults.histories;

import io.varve.faults.cluster.Api;
import io.varve.faults.histories.Attempt.Completion;
import io.varve.faults.histories.Attempt.Via;
import io.varve.faults.histories.Keys.State;
import io.varve.faults.histories.Txn.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The clients of one workload on one store, and their history. Each client stays with one node.
 * They pause together and then run bursts, so transactions overlap even at a slow pace.
 */
final class Clients implements AutoCloseable {
  private static final int BURST = 3;
  private static final int READER_ONE_IN = 4;
  private static final int ROLLBACK_ONE_IN = 20;

  final Recorder recorder;

  private final HistoryRun.Plan plan;
  private final Attempt.Runner runner;
  private final Function<Supplier<Outcome>, Outcome> gate;
  private final Workload workload;
  private final Keys keys;
  private final Keys markers;
  private final AtomicLong values;
  private final AtomicLong acknowledged = new AtomicLong();
  private final List<CompletableFuture<Void>> running = new ArrayList<>();
  private volatile boolean isOver;

  /**
   * Clients that are not started yet.
   *
   * @param gate runs each transaction that may write to the log, and can hold it back
   * @param prefix of the keys; a restored store continues with the same one
   * @param values the last value written, in this history or an earlier one
   */
  Clients(
      HistoryRun.Plan plan,
      Attempt.Runner runner,
      Function<Supplier<Outcome>, Outcome> gate,
      Workload workload,
      String prefix,
      AtomicLong values,
      Path file)
      throws IOException {
    this.plan = plan;
    this.runner = runner;
    this.gate = gate;
    this.workload = workload;
    this.keys = new Keys(prefix + workload + "/");
    this.markers = new Keys(prefix + "commits/" + file.getFileName() + "/");
    this.values = values;
    this.recorder = new Recorder(file);
  }

  /** Records the state of the store as the first transaction, and starts the clients. */
  void start(List<Api> nodes, SplittableRandom random) {
    if (workload == Workload.BANK) {
      nodes.getFirst().patiently(api -> api.post("/v1/txn", openAccounts()));
    }
    State state = nodes.getFirst().patiently(keys::readAll);
    if (!state.values().isEmpty()) {
      // The checker of the bank in Jepsen knows no such operation, and skips named processes.
      Object process = workload == Workload.BANK ? Edn.keyword("setup") : 0;
      List<Step> writes = workload.writeAll(state.values());
      recorder.add("invoke", process, workload.toEdn(writes, false));
      recordOk(process, "initial", writes, state.revision());
    }
    for (int i = 0; i < plan.clients(); i++) {
      int client = i;
      SplittableRandom own = random.split();
      running.add(
          CompletableFuture.runAsync(() -> work(client, nodes, own), Thread.ofVirtual()::start));
    }
  }

  private Map<String, ?> openAccounts() {
    return Map.of(
        "compare",
        List.of(Map.of("key", keys.name(0), "exists", false)),
        "success",
        workload.readAll(0).stream()
            .map(read -> Keys.put(keys.name(read.key()), Workload.BALANCE))
            .toList());
  }

  private void recordOk(Object process, String via, List<Step> steps, long revision) {
    Map<Object, Object> entry = workload.toEdn(steps, true);
    entry.putAll(Edn.map("via", Edn.keyword(via), "revision", revision));
    recorder.add("ok", process, entry);
  }

  private void work(int client, List<Api> nodes, SplittableRandom random) {
    long period = TimeUnit.SECONDS.toNanos((long) BURST * plan.clients()) / plan.pace();
    int node = client % nodes.size();
    long process = client + 1L;
    while (!isOver) {
      LockSupport.parkNanos(period - Math.floorMod(System.nanoTime(), period));
      for (int i = 0; i < BURST && !isOver; i++) {
        // A pure reader is never held up by a write, so it keeps asking a node that is cut off.
        List<Step> steps = workload.next(random, values, (client + 1) % READER_ONE_IN != 0);
        Via via = via(steps, random);
        long current = process;
        Supplier<Outcome> attempt = () -> run(current, node + 1, nodes.get(node), steps, via);
        boolean onlyReads = !Step.writes(steps) && (via == Via.GET || via == Via.ONE_SHOT);
        if ((onlyReads ? attempt.get() : gate.apply(attempt)) == Outcome.INFO) {
          process += plan.clients(); // its transaction may still be running
        }
      }
    }
  }

  private static Via via(List<Step> steps, SplittableRandom random) {
    boolean writes = Step.writes(steps);
    if (random.nextBoolean()) {
      return steps.size() == 1 && !writes ? Via.GET : Via.ONE_SHOT;
    }
    if (writes) {
      return random.nextInt(ROLLBACK_ONE_IN) == 0 ? Via.ROLLBACK : Via.INTERACTIVE;
    }
    return random.nextBoolean() ? Via.READ_ONLY : Via.INTERACTIVE;
  }

  private Outcome run(long process, int node, Api api, List<Step> steps, Via via) {
    long index = recorder.add("invoke", process, workload.toEdn(steps, false));
    Attempt attempt = new Attempt(api, keys, steps, markers.name(index));
    Completion end = runner.run(attempt, via, plan.isolation());
    Map<Object, Object> entry = workload.toEdn(end.steps(), end.type() == Outcome.OK);
    entry.putAll(Edn.map("node", node, "via", Edn.keyword(Edn.name(via))));
    entry.putAll(end.details());
    recorder.add(Edn.name(end.type()), process, entry);
    if (end.type() == Outcome.OK) {
      acknowledged.incrementAndGet();
    }
    return end.type();
  }

  /** Returns the number of acknowledged transactions; throws if a client has crashed. */
  long acknowledged() {
    running.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
    return acknowledged.get();
  }

  /** Stops the clients, reads all keys, and then records which transactions have committed. */
  void finish(Api node) {
    isOver = true;
    running.forEach(CompletableFuture::join);
    List<Step> reads = workload.readAll(values.get());
    recorder.add("invoke", 0, workload.toEdn(reads, false));
    State state = node.patiently(keys::readAll);
    List<Step> results =
        reads.stream()
            .map(read -> read.withValue(state.values().getOrDefault(read.key(), Edn.NIL)))
            .toList();
    recordOk(0, "get", results, state.revision());
    recorder.note("commits", node.patiently(markers::readAll).revisions());
  }

  /** Records the state of the store that has replaced the one of this history. */
  void noteRestored(Api node, long checkpoint) {
    State state = node.patiently(keys::readAll);
    recorder.note(
        "restored",
        Edn.map("checkpoint", checkpoint, "revision", state.revision(), "state", state.values()));
  }

  @Override
  public void close() throws IOException {
    isOver = true;
    running.forEach(client -> client.exceptionally(_ -> null).join());
    recorder.close();
  }
}
