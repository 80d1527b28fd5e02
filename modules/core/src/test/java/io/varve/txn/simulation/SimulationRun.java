package io.varve.txn.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.Commit;
import io.varve.log.LogRecord;
import io.varve.model.KeyRange;
import io.varve.model.StoreId;
import io.varve.model.api.Durability;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.ClockError;
import io.varve.model.history.RetentionPolicy;
import io.varve.model.history.SafePoints;
import io.varve.model.status.LostRevisions;
import io.varve.model.status.StoreState;
import io.varve.model.status.StoreStatus;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.StoreCommits;
import io.varve.storage.InMemoryStorageService;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** One run: random operations against the store and the model, with crashes in between. */
final class SimulationRun {
  /** An operation, and how often it is drawn. */
  private record Operation(String name, int weight, Runnable work) {}

  private final Simulation sim;
  private final Random random;
  private final ModelStore model;
  private final SimulatedWatch watch;
  private final SimulatedReads reads;
  private final SimulatedTransactions transactions;
  private final SimulatedIdempotency idempotency;
  private final SimulatedMaintenance maintenance;
  private final List<Operation> operations = new ArrayList<>();

  /** Of ten times that the store asks for a flush, how often it has to ask again. */
  private final int laziness;

  /** The revision that a crash must leave at least. */
  private long mustSurvive;

  private List<LostRevisions> lostRanges = List.of();

  /** Puts the last checkpoint in place of the closed store; null if there is none. */
  private @Nullable Runnable restore;

  SimulationRun(Simulation sim) {
    this.sim = sim;
    this.random = sim.random;
    this.model = sim.model;
    this.laziness = random.nextInt(10);
    this.watch = new SimulatedWatch(sim);
    this.reads = new SimulatedReads(sim);
    this.transactions = new SimulatedTransactions(sim);
    this.idempotency = new SimulatedIdempotency(sim, transactions);
    this.maintenance = new SimulatedMaintenance(sim, reads, transactions);
    add("begin", 24, transactions::begin);
    add("step of", 90, transactions::step);
    add("commit", 28, transactions::commit);
    add("end", 4, transactions::end);
    add("let time pass for transactions", 2, transactions::expire);
    add("expire keys", 10, transactions::expireKeys);
    add("execute", 40, transactions::execute);
    add("send", 30, idempotency::send);
    add("look up outcomes", 10, idempotency::lookUp);
    add("expire outcomes", 8, idempotency::expire);
    add("flush and count outcomes", 3, () -> idempotency.flushAndCount(maintenance));
    add("bulk load", 6, transactions::bulk);
    add("read latest", 8, reads::latest);
    add("read changes", 6, reads::changes);
    add("read at", 24, reads::atRevision);
    add("read at time", 14, reads::atTime);
    SimulatedReverts reverts = new SimulatedReverts(sim, transactions);
    add("diff", 10, reverts::diff);
    add("revert", 10, reverts::revert);
    add("timeline", 4, reverts::timeline);
    add("history of", 10, reads::history);
    add("flush", 8, maintenance::flush);
    add("prune", 12, maintenance::prune);
    add("compact", 1, maintenance::compact);
    add("sync the log", 4, maintenance::syncLog);
    add("move the clock", 20, this::moveClock);
    add("reopen", 3, this::reopen);
    add("checkpoint or restore", 4, this::checkpointOrRestore);
    add("crash", 1, this::crash);
    add("crash soon", 2, this::crashSoon);
    add("hold", 8, sim.holds::hold);
    add("renew or release a hold", 6, sim.holds::change);
    add("expire holds", 6, sim.holds::expire);
    add("watch", 20, watch::follow);
    add("compare everything", 2, reads::everything);
  }

  /** Adds packed commits to the operations. Their many keys make each comparison slower. */
  void addPackedCommits() {
    for (int i = 0; i < Simulation.PACKED_KEYS; i += Simulation.PACKED_KEYS / 3) {
      sim.keys.add(Simulation.packedKey(i));
    }
    add("packed commit", 8, transactions::packedCommit);
  }

  private void add(String name, int weight, Runnable work) {
    operations.add(new Operation(name, 1 + weight / 2 + random.nextInt(weight), work));
  }

  void run(int steps) {
    String at = "open";
    int step = 0;
    try {
      reopenUntilItHolds(0);
      for (step = 1; step <= steps; step++) {
        Operation operation = draw();
        at = operation.name();
        inOneStep(operation.work());
      }
      at = "last comparison";
      inOneStep(reads::everything);
      inOneStep(idempotency::lookUp);
      inOneStep(() -> idempotency.flushAndCount(maintenance));
      at = "close";
      inOneStep(this::reopen);
      sim.open.clear();
      sim.store.close();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(
          "step " + step + ": " + at + sim.takeTrail() + " (" + sim.settings + ")", e);
    } finally {
      sim.store.abandon();
    }
  }

  private Operation draw() {
    int total = operations.stream().mapToInt(Operation::weight).sum();
    int drawn = random.nextInt(total);
    for (Operation operation : operations) {
      drawn -= operation.weight();
      if (drawn < 0) {
        return operation;
      }
    }
    throw new AssertionError("weights do not add up");
  }

  private void inOneStep(Runnable work) {
    try {
      work.run();
      if (sim.store.takeFlushNeeded() && random.nextInt(10) >= laziness) {
        maintenance.freeHeap();
      }
    } catch (Simulation.Crash _) {
      recover();
    }
    if (sim.store.storage().hasCrashed()) {
      recover();
    }
    checkInvariants();
    sim.takeTrail();
  }

  private void moveClock() {
    long by = random.nextInt(6) == 0 ? -random.nextInt(4_000) : random.nextInt(2_500);
    sim.clock.move(random.nextInt(25) == 0 ? 301_000 : by); // until its size may cut history
    if (by < 0) {
      sim.count("clock that goes back");
    }
  }

  // Closing and crashing.

  private void checkpointOrRestore() {
    Runnable replace = restore;
    restore = null;
    if (replace != null) {
      sim.open.forEach(transaction -> transaction.real().close());
      sim.open.clear();
      maintenance.mayCollapse();
      sim.store.leaveCrashed();
      replace.run();
      watch.restored();
      sim.nextRevision = 0;
      reopenUntilItHolds(0);
      sim.count("restore");
    } else if (!sim.store.isOnRocksDb()) {
      maintenance.flush();
      restore = checkpoint();
    }
  }

  private Runnable checkpoint() {
    InMemoryStorageService.State copy = sim.store.checkpoint();
    long revision = model.visible();
    SafePoints safePoints = sim.store.store().retention().safePoints();
    RetentionPolicy policy = sim.policy;
    Runnable holds = sim.holds.save();
    return () -> {
      StoreId id = sim.store.restore(copy, revision);
      model.loseAbove(revision);
      mustSurvive = revision;
      // The restore loses these again, until a later time.
      lostRanges = lostRanges.stream().filter(range -> range.above().value() < revision).toList();
      sim.safePoints = safePoints;
      sim.policy = policy;
      sim.requestedPrunes.clear();
      holds.run();
      sim.holds.restored(id, revision);
    };
  }

  private void reopen() {
    maintenance.mayCollapse();
    mustSurvive = leastAfterCrash();
    boolean exact = true;
    List<Simulation.Open> left = List.copyOf(sim.open);
    try {
      sim.store.close();
    } catch (StoreException e) {
      if (!sim.store.storage().hasCrashed()) {
        throw e;
      }
      sim.count("crash while closing");
      sim.store.leaveCrashed();
      exact = false;
    }
    for (Simulation.Open transaction : left) {
      expectClosed(transaction);
    }
    sim.open.clear();
    long next = sim.nextRevision;
    if (exact) {
      mustSurvive = model.visible(); // a clean stop loses nothing, whatever the durability
    }
    reopenUntilItHolds(0);
    sim.nextRevision = exact && sim.nextRevision != 0 ? Math.max(next, model.visible() + 1) : 0;
    sim.count("reopen");
  }

  private void expectClosed(Simulation.Open transaction) {
    try {
      if (transaction.real().get(sim.someKey()) == null) {
        return; // found in the heap to be absent
      }
    } catch (StoreException e) {
      assertThat(e.code())
          .isIn(
              ErrorCode.SHUTTING_DOWN,
              ErrorCode.STORE_UNAVAILABLE,
              ErrorCode.TRANSACTION_EXPIRED,
              ErrorCode.TRANSACTION_TOO_LARGE);
    }
    transaction.real().close();
  }

  private void crash() {
    sim.store.powerFails(random.nextBoolean());
    sim.store.storage().crash();
    throw new Simulation.Crash();
  }

  private void crashSoon() {
    sim.store.powerFails(random.nextBoolean());
    int change = 1 + random.nextInt(20);
    sim.note(change);
    sim.store.storage().crashAt(change, random.nextBoolean());
  }

  private long leastAfterCrash() {
    if (sim.settings.durability() == Durability.FLUSH_ONLY) {
      return sim.store.store().durable().value();
    }
    boolean losesUnsynced =
        sim.store.losesUnsynced() && sim.settings.durability() == Durability.SYNC_ON_INTERVAL;
    return losesUnsynced ? sim.store.store().durable().value() : model.visible();
  }

  private void recover() {
    sim.count("crash in " + sim.settings.durability());
    mustSurvive = leastAfterCrash();
    if (sim.settings.durability() == Durability.SYNC_ON_COMMIT) {
      mustSurvive = Math.max(mustSurvive, sim.store.store().visible().value());
    }
    sim.open.forEach(transaction -> transaction.real().close());
    sim.open.clear();
    sim.store.leaveCrashed();
    reopenUntilItHolds(random.nextInt(3));
    sim.nextRevision = 0;
  }

  /** Opens the store, sometimes with other settings, through a number of crashes at most. */
  private void reopenUntilItHolds(int crashes) {
    MvccSettings drawn = random.nextBoolean() ? sim.someSettings() : sim.settings;
    sim.policy = drawn.history().retention().over(sim.policy);
    for (int left = crashes; ; left--) {
      sim.settings = inDirectory(drawn);

      try {
        int crashAt = left > 0 ? 1 + random.nextInt(30) : 0;
        sim.store.open(sim.settings, sim.transactionSettings(), crashAt, random.nextBoolean());
        break;
      } catch (StoreException e) {
        if (!sim.store.storage().hasCrashed()) {
          throw e;
        }
        sim.count("crash while opening");
        sim.store.leaveCrashed();
        sim.nextRevision = 0;
      }
    }
    transactions.opened();
    checkRecovered();
  }

  private MvccSettings inDirectory(MvccSettings from) {
    return MvccSettings.defaults(sim.store.directory())
        .with(from.durability())
        .with(from.limits().memTables())
        .with(from.limits().cache())
        .with(from.history().retention())
        .with(from.history().log())
        .withAcceptDataLoss(from.acceptDataLoss())
        .withRevisionBlock(from.revisionBlock());
  }

  private void checkRecovered() {
    List<LogRecord> added = StoreCommits.logged(sim.store.store(), model.visible());
    long recovered =
        added.isEmpty() ? sim.store.store().visible().value() : added.getFirst().previous();
    // The last record before the crash may have survived without an answer that told the model.
    assertThat(sim.store.store().visible().value())
        .as("the newest revision, of %s above %d", added, recovered)
        .isGreaterThanOrEqualTo(mustSurvive);
    assertThat(recovered)
        .as("the recovered revision, a commit")
        .isIn(recoverable())
        .isGreaterThanOrEqualTo(Math.min(mustSurvive, model.visible()));
    int lost = model.commitsAbove(recovered).size();
    if (lost > 0) {
      sim.count("crash that loses commits");
    }
    model.loseAbove(recovered);
    added.forEach(this::takeIn);
    sim.pending = null;
    sim.holds.opened(
        added.stream()
            .filter(LogRecord.HoldChange.class::isInstance)
            .map(LogRecord.HoldChange.class::cast)
            .toList());
    recovered = model.visible();
    mustSurvive = recovered;
    if (sim.clock.millis() < model.lastTimeMs() - 1000) {
      long agreedMs = model.timeOf(model.lastRevisionAt(sim.clock.millis()));
      sim.clockErrors.add(new ClockError(agreedMs, model.lastTimeMs()));
    }
    sim.clockStepsBack = sim.store.store().status().clockStepsBack();
    assertThat(sim.clockStepsBack).isLessThanOrEqualTo(added.size());
    List<LostRevisions> ranges = sim.lostRanges();
    assertThat(model.lostRevisions())
        .as("revisions that were lost, in %s", ranges)
        .allMatch(revision -> isIn(ranges, revision));
    assertThat(model.revisions())
        .as("revisions that are there, none of them in %s", ranges)
        .noneMatch(revision -> isIn(ranges, revision));
    assertThat(lostRanges)
        .as("ranges that were lost before, now %s", ranges)
        .allMatch(range -> covers(ranges, range));
    for (LostRevisions range : ranges) {
      if (!lostRanges.contains(range)) {
        model.lostUntil(range.above().value(), sim.clock.millis());
      }
    }
    lostRanges = ranges;
    checkInvariants();
    idempotency.lookUp();
    if (random.nextInt(3) == 0) {
      reads.everything();
    } else {
      reads.everythingAt(recovered);
    }
  }

  /** A record that was not acknowledged and is there, or one that the start has made. */
  private void takeIn(LogRecord logged) {
    if (logged instanceof Commit) {
      ModelStore.ModelCommit pending = sim.pending;
      assertThat(pending).as("a commit that was announced").isNotNull();
      sim.assertRevision(logged.revision(), pending.revision());
      model.commit(pending.at(logged.revision()));
      sim.count("commit that was not acknowledged and is there");
    } else {
      sim.assertRevision(logged.revision(), 0);
      model.commit(ModelStore.ModelCommit.ofState(logged.revision(), logged.timeMs()));
    }
  }

  private NavigableSet<Long> recoverable() {
    NavigableSet<Long> revisions = new TreeSet<>(model.revisions());
    revisions.add(0L);
    return revisions;
  }

  private static boolean isIn(List<LostRevisions> ranges, long revision) {
    return ranges.stream().anyMatch(range -> range.contains(revision));
  }

  private static boolean covers(List<LostRevisions> ranges, LostRevisions lost) {
    return ranges.stream()
        .anyMatch(
            range ->
                range.above().compareTo(lost.above()) <= 0
                    && range.upTo().compareTo(lost.upTo()) >= 0);
  }

  private void checkInvariants() {
    StoreStatus status = sim.store.store().status();
    assertThat(status.state()).as("state, %s", status.stateReason()).isEqualTo(StoreState.OPEN);
    long visible = status.revisions().visible().value();
    long flushed = status.revisions().flushed().value();
    assertThat(visible).as("visible").isEqualTo(model.visible());
    assertThat(sim.store.store().commits().lastOrdered()).as("ordered").isEqualTo(visible);
    assertThat(status.revisions().durable().value()).as("durable").isBetween(mustSurvive, visible);
    mustSurvive = status.revisions().durable().value();
    if (sim.settings.durability() == Durability.SYNC_ON_COMMIT) {
      assertThat(status.revisions().durable().value()).as("durable").isEqualTo(visible);
    }
    assertThat(flushed).as("flushed").isLessThanOrEqualTo(visible);
    SafePoints safePoints = sim.store.store().retention().safePoints();
    assertThat(safePoints.raise(sim.safePoints)).as("safe points only rise").isEqualTo(safePoints);
    assertThat(model.safePointsAllowed().atMost(visible).raise(safePoints))
        .as("with the safe points %s", safePoints)
        .isEqualTo(model.safePointsAllowed().atMost(visible));
    assertThat(status.revisions().prunedTo().value()).isEqualTo(safePoints.highest(KeyRange.ALL));
    sim.safePoints = safePoints;
    assertThat(sim.store.store().retention().policy()).isEqualTo(sim.policy);
    assertThat(status.revisions().lost()).as("lost ranges").isEqualTo(lostRanges);
    assertThat(status.snapshots().open())
        .as("open snapshots")
        .isEqualTo(sim.open.size() + sim.holds.count());
    assertThat(status.snapshots().holds()).as("holds").isEqualTo(sim.holds.count());
    assertThat(sim.store.manager().activeTransactions()).isEqualTo(sim.open.size());
    NavigableSet<Long> held = sim.held();
    assertThat(status.snapshots().oldest().value())
        .as("oldest snapshot")
        .isEqualTo(held.isEmpty() ? visible : Math.min(visible, held.first()));
    assertThat(status.clockStepsBack()).as("clock steps back").isEqualTo(sim.clockStepsBack);
    var unflushed = model.commitsAbove(flushed);
    assertThat(status.unflushed().versions())
        .as("unflushed versions")
        .isEqualTo(unflushed.stream().mapToLong(ModelStore.ModelCommit::singleWrites).sum());
    assertThat(status.unflushed().oldestMs())
        .as("time of the oldest unflushed commit")
        .isEqualTo(unflushed.isEmpty() ? 0 : unflushed.iterator().next().timeMs());
  }
}
