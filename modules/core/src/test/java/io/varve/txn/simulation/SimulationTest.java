package io.varve.txn.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.storage.rocksdb.NoLeaks;
import io.varve.testing.TestSize;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs random operations against the real store, and compares every result with a simple model.
 * Runs are deterministic: {@code -Dvarve.simulation.seed=N} repeats one run, and {@code
 * -Dvarve.simulation.seeds=N} sets the number of runs.
 */
@Tag("seeded")
@ExtendWith(NoLeaks.class)
final class SimulationTest {
  private static final int STEPS = 250;
  private static final int PACKED_ONE_IN = 14;
  private static final int ENOUGH_SEEDS = 200;

  /** Seeds that showed a bug. They run with any number of seeds. */
  private static final long[] FIXED_SEEDS = {26, 57, 216, 496, 936};

  private static final Map<String, AtomicLong> EVENTS = Simulation.newTally();

  @TempDir Path temporary;

  static LongStream seeds() {
    Long one = Long.getLong("varve.simulation.seed");
    if (one != null) {
      return LongStream.of(one);
    }
    long count = TestSize.of("varve.simulation.seeds", 20, ENOUGH_SEEDS);
    return LongStream.concat(LongStream.of(FIXED_SEEDS), LongStream.rangeClosed(1, count))
        .distinct();
  }

  @ParameterizedTest(name = "seed={0}")
  @MethodSource("seeds")
  @Timeout(value = 60, unit = TimeUnit.SECONDS)
  void store_behavesAsTheModelDoes(long seed) {
    // Four seeds of five in the heap, where power can fail; the fifth on files.
    boolean onRocksDb = seed % 5 == 0;
    var random = new Random(seed);
    var clock = new SimulationClock();
    var store = new SimulatedStore(temporary, onRocksDb, clock, seed);
    try {
      var run = new SimulationRun(new Simulation(random, clock, store, EVENTS));
      if (seed % PACKED_ONE_IN == 1) {
        run.addPackedCommits();
      }
      run.run(STEPS);
    } catch (AssertionError e) {
      throw new AssertionError("seed " + seed + ", " + e.getMessage(), e.getCause());
    }
  }

  /** A simulation in which the rare things never happen proves nothing about them. */
  @AfterAll
  static void rareThingsHappened() {
    if (seeds().count() < ENOUGH_SEEDS) {
      return;
    }
    assertThat(EVENTS)
        .as("what happened")
        .containsKeys(
            "changes since a lost revision",
            "key whose time is up",
            "key of the revision",
            "committed SERIALIZABLE",
            "committed SNAPSHOT",
            "WRITE_WRITE",
            "READ_WRITE",
            "RANGE",
            "TOO_OLD",
            "TOO_MANY_TRANSACTIONS",
            "TRANSACTION_EXPIRED",
            "TRANSACTION_TOO_LARGE",
            "WRITE_STALL",
            "REVISION_IN_FUTURE",
            "REVISION_LOST",
            "get of a pruned key",
            "scan of a pruned range",
            "read of a held revision below the safe point",
            "hold",
            "hold that is released",
            "hold whose time is up",
            "start with holds",
            "time that resolves to an earlier commit",
            "read of a revision at which only some ranges are exact",
            "version below its safe point",
            "hold of some ranges",
            "history that is cut by size",
            "restore",
            "idempotency record that is stored",
            "idempotency record whose time is up",
            "idempotency records that are removed",
            "name that is used again",
            "bulk load",
            "packed commit",
            "diff",
            "diff of a pruned state",
            "revert",
            "revert that is too large",
            "revert to a pruned state",
            "revert of a changed range",
            "flush",
            "eviction of runs",
            "flush that leaves versions out",
            "prune that removes versions",
            "prune that is not complete",
            "complete prune with nobody reading",
            "dry run and the real one",
            "trimmed log",
            "log trimmed PRUNED",
            "log trimmed FLUSHED",
            "clock that goes back",
            "reopen",
            "crash in SYNC_ON_COMMIT",
            "crash in SYNC_ON_INTERVAL",
            "crash in FLUSH_ONLY",
            "watch that resumes",
            "watch that comes too late",
            "watch that passes over the trimmed log",
            "watch that reads the log",
            "watch that is up to date",
            "crash while opening",
            "crash while closing",
            "crash that loses commits",
            "commit that was not acknowledged and is there");
  }
}
