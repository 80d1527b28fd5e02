package io.varve.faults.powercut;

import io.varve.faults.cluster.Node;
import io.varve.faults.cluster.Waits;
import io.varve.faults.powercut.DurabilityModel.Commit;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import tools.jackson.databind.JsonNode;

/**
 * Clients that send {@link RandomTransaction}s and report them to a model, and one that requests
 * flushes, prunes and compactions. They run until they are stopped or the power is off.
 */
final class WriteLoad implements AutoCloseable {
  private static final int WRITERS = 4;
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(100);
  private static final int MAX_MAINTENANCE_PAUSE_MS = 500;
  private static final List<String> MAINTENANCE = List.of("flush", "prune", "prune", "compact");

  /** Makes each marker unique, also across loads. */
  private static final AtomicLong TRANSACTIONS = new AtomicLong();

  private final Machines machines;
  private final DurabilityModel model;
  private final ExecutorService clients = Executors.newCachedThreadPool();
  private final AtomicLong acknowledged;
  private volatile boolean isStopped;

  /** Starts the clients, which count their commits in {@code acknowledged}. */
  WriteLoad(
      Machines machines, DurabilityModel model, SplittableRandom random, AtomicLong acknowledged) {
    this.machines = machines;
    this.model = model;
    this.acknowledged = acknowledged;
    for (int i = 0; i < WRITERS; i++) {
      int writer = i;
      RandomGenerator own = random.split();
      repeat(() -> write(writer, own));
    }
    RandomGenerator own = random.split();
    repeat(() -> maintain(own));
  }

  private void repeat(Runnable step) {
    clients.execute(
        () -> {
          while (!isStopped && !machines.isOff()) {
            step.run();
          }
        });
  }

  private void write(int writer, RandomGenerator random) {
    var transaction = RandomTransaction.of(TRANSACTIONS.incrementAndGet(), writer, random);
    model.sent(transaction);
    Node node = machines.nodes.get(writer % machines.nodes.size());
    Optional<JsonNode> response = node.api(Waits.PATIENCE).tryPost("/v1/txn", transaction.toJson());
    if (response.isEmpty()) {
      Waits.sleep(PAUSE_AFTER_FAILURE);
      return;
    }
    Commit commit = new Commit(response.get().required("revision").asLong(), System.nanoTime());
    model.acknowledged(transaction, commit, response.get().required("durableRevision").asLong());
    acknowledged.incrementAndGet();
  }

  private void maintain(RandomGenerator random) {
    Duration pause = Duration.ofMillis(random.nextInt(MAX_MAINTENANCE_PAUSE_MS));
    if (!Waits.holdsWithin(pause, machines::isOff)) {
      String job = MAINTENANCE.get(random.nextInt(MAINTENANCE.size()));
      String body = job.equals("prune") ? "{\"keepVersions\":1,\"keepAge\":\"PT0S\"}" : "";
      Node node = machines.nodes.get(random.nextInt(machines.nodes.size()));
      var _ = node.api(Waits.PATIENCE).tryPost("/v1/admin/" + job, body);
    }
  }

  /** Waits until so many more transactions are acknowledged, or the power is off. */
  void awaitMore(int count) {
    long goal = acknowledged.get() + count;
    if (!Waits.holdsWithin(Waits.PATIENCE, () -> acknowledged.get() >= goal || machines.isOff())) {
      throw new GuaranteeViolation("The store does not accept writes; see the logs of the nodes.");
    }
  }

  /** Stops the clients, and waits until the model has all responses. */
  void stop() {
    isStopped = true;
    clients.close();
  }

  /** Cuts the power unless it is off, and stops the clients. */
  @Override
  public void close() {
    machines.cut();
    stop();
  }
}
