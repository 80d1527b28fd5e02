package io.varve.faults.powercut;

import io.varve.faults.cluster.Node;
import io.varve.faults.cluster.Sandbox;
import io.varve.faults.cluster.Waits;
import io.varve.faults.powercut.DurabilityModel.Commit;
import io.varve.faults.powercut.PowerCutPlan.Control;
import io.varve.faults.powercut.PowerCutPlan.Level;
import io.varve.faults.powercut.PowerCutReport.Count;
import io.varve.faults.powercut.StoreCalls.Checkpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Cuts the power of a server, or of all nodes of a cluster, again and again. After each cut it
 * starts new processes, and checks that they have what the old ones promised.
 */
public final class PowerCutRun {
  /** A store is replaced with an empty one after so many rounds, which keeps the checks short. */
  private static final int ROUNDS_PER_STORE = 25;

  private static final int MAX_COMMITS_BEFORE_CUT = 100;

  // A little more than the flushes of the disk that each activity takes under load.
  private static final int LOAD_FLUSHES = 40;
  private static final int CHECKPOINT_FLUSHES = 100;
  private static final int RESTORE_FLUSHES = 160;

  private final PowerCutPlan plan;
  private final Path reportFile;
  private final Machines machines;
  private final SplittableRandom random;
  private final Consumer<String> progress;
  private final PowerCutReport report = new PowerCutReport();
  private final AtomicLong acknowledged = new AtomicLong();
  private DurabilityModel model;
  private long flushesOfLastStart;

  /**
   * Creates the disks of a run, which needs a {@link Sandbox}.
   *
   * @param directory receives the logs, {@code report.txt} after each round, and after a failure
   *     the images of the disks
   * @param progress receives a line for each cut
   */
  public PowerCutRun(PowerCutPlan plan, Path directory, Consumer<String> progress)
      throws IOException {
    this.plan = plan;
    this.progress = progress;
    reportFile = directory.resolve("report.txt");
    random = new SplittableRandom(plan.seed());
    machines = new Machines(plan, directory.toAbsolutePath(), random);
    model = new DurabilityModel(plan.durability() == Level.COMMIT);
  }

  /** Runs the plan, up to the first broken promise or failed mount, and ends the nodes. */
  public PowerCutReport run() throws IOException {
    long beganNanos = System.nanoTime();
    try {
      start();
      long flushesOfFirstStart = flushesOfLastStart;
      for (int round = 1; !isFinished(beganNanos); round++) {
        // A round of this kind comes early, so that short runs have it too.
        if (round % ROUNDS_PER_STORE == 5) {
          cutFirstStart(flushesOfFirstStart);
        } else {
          cutRunningStore(round);
        }
        Files.writeString(reportFile, report.toText());
      }
    } catch (GuaranteeViolation | IOException e) {
      report.fail(String.valueOf(e.getMessage()));
      for (VolatileDisk disk : machines.disks) {
        disk.saveLastCut();
      }
    } finally {
      machines.close();
    }
    Files.writeString(reportFile, report.toText());
    return report;
  }

  private boolean isFinished(long beganNanos) {
    return report.get(Count.CUTS) >= plan.cuts()
        || Waits.since(beganNanos).compareTo(plan.timeLimit()) > 0;
  }

  private void cutRunningStore(int round) throws IOException {
    if (plan.control() == Control.IGNORED_FLUSHES) {
      machines.disks.forEach(disk -> disk.device.ignoreFlushes());
    }
    StoreCalls store = new StoreCalls(machines.nodes.get(random.nextInt(plan.nodes())));
    if (round % 6 == 2) {
      cutCheckpoint(store);
    } else if (round % 6 == 4 && plan.nodes() == 1) { // a cluster is not restored while it runs
      cutRestore(store);
    } else {
      cutLoad(round % 3 == 0);
    }
  }

  private void cutLoad(boolean alsoCutRecovery) throws IOException {
    try (WriteLoad load = startLoad()) {
      scheduleCut(LOAD_FLUSHES);
      load.awaitMore(MAX_COMMITS_BEFORE_CUT);
    }
    powerOn(Count.CUTS_UNDER_LOAD);
    long cutNanos = machines.lastCut().nanoTime();
    if (alsoCutRecovery) {
      cutStart(flushesOfLastStart);
      powerOn(Count.CUTS_IN_RECOVERIES);
    }
    start();
    check(cutNanos);
  }

  private void cutCheckpoint(StoreCalls store) throws IOException {
    Optional<Checkpoint> checkpoint;
    try (WriteLoad _ = startLoad()) {
      scheduleCut(CHECKPOINT_FLUSHES);
      checkpoint = store.createCheckpoint();
    }
    powerOn(Count.CUTS_IN_CHECKPOINTS);
    start();
    checkpoint.ifPresent(store::requireListed);
    check(machines.lastCut().nanoTime());
  }

  private void cutRestore(StoreCalls store) throws IOException {
    String storeId = store.storeId();
    Checkpoint checkpoint;
    boolean isAcknowledged;
    try (WriteLoad load = startLoad()) {
      checkpoint =
          store
              .createCheckpoint()
              .orElseThrow(() -> new GuaranteeViolation("A checkpoint failed."));
      load.awaitMore(10);
      load.stop(); // a commit after the restore could not be told from one before it
      scheduleCut(RESTORE_FLUSHES);
      isAcknowledged = store.restore(checkpoint, storeId);
    }
    powerOn(Count.CUTS_IN_RESTORES);
    start();
    store.requireListed(checkpoint);
    if (!store.storeId().equals(storeId)) {
      model.restored(checkpoint.revision());
      report.add(Count.RESTORES_COMPLETED, 1);
    } else if (isAcknowledged) {
      throw new GuaranteeViolation(
          "The acknowledged restore of " + checkpoint.id() + " was undone.");
    } else {
      report.add(Count.RESTORES_UNDONE, 1);
    }
    check(machines.lastCut().nanoTime());
  }

  private void cutFirstStart(long flushes) throws IOException {
    machines.format();
    model = new DurabilityModel(plan.durability() == Level.COMMIT);
    cutStart(flushes);
    powerOn(Count.CUTS_IN_FIRST_STARTS);
    start();
    check(machines.lastCut().nanoTime());
  }

  private void cutStart(long flushes) throws IOException {
    machines.start();
    scheduleCut(flushes);
    machines.awaitReady();
    machines.cut();
  }

  /** Returns a load that has had some commits. Closing it cuts the power at the latest. */
  private WriteLoad startLoad() {
    WriteLoad load = new WriteLoad(machines, model, random, acknowledged);
    load.awaitMore(random.nextInt(1, MAX_COMMITS_BEFORE_CUT));
    return load;
  }

  /** Lets the power go at a random one of so many next flushes. */
  private void scheduleCut(long flushes) throws IOException {
    for (VolatileDisk disk : machines.disks) {
      disk.writeCanary();
    }
    machines.cutAtFlush(1 + random.nextLong(flushes));
  }

  /** Counts the cut, and mounts the disks again. */
  private void powerOn(Count kind) throws IOException {
    report.add(Count.CUTS, 1);
    report.add(kind, 1);
    report.add(Count.CUTS_THAT_LOST_DEVICE_WRITES, machines.lastCut().lostWrites() ? 1 : 0);
    report.add(Count.COMMITS_ACKNOWLEDGED, acknowledged.getAndSet(0));
    progress.accept(
        "cut %s (%s: %s)".formatted(report.get(Count.CUTS), kind.label(), report.get(kind)));
    machines.powerOn();
    for (VolatileDisk disk : machines.disks) {
      report.add(Count.CANARIES, 1);
      report.add(Count.CANARIES_LOST, disk.isCanaryLost() ? 1 : 0);
    }
  }

  private void start() throws IOException {
    long flushesBefore = machines.flushes();
    machines.start();
    machines.awaitReady();
    flushesOfLastStart = machines.flushes() - flushesBefore;
  }

  /** Checks the store and the checkpoints of every node. */
  private void check(long cutNanos) {
    for (Node node : machines.nodes) {
      StoreCalls store = new StoreCalls(node);
      List<Commit> lost = model.check(store.entries());
      store.requireOpen();
      if (!lost.isEmpty()) {
        store.requireReportedAsLost(lost.getFirst().revision());
        store.requireReportedAsLost(lost.getLast().revision());
        report.add(Count.COMMITS_LOST_AS_PERMITTED, lost.size());
        report.addLoss(Duration.ofNanos(cutNanos - lost.getFirst().nanoTime()));
      }
      for (String checkpointId : store.checkpointIds()) {
        store.verifyAndDelete(checkpointId);
        report.add(Count.CHECKPOINTS_VERIFIED, 1);
      }
    }
  }
}
