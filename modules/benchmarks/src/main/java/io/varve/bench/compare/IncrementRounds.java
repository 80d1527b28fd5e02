package io.varve.bench.compare;

import io.varve.bench.measure.CallLoop;
import io.varve.bench.measure.DiskWrites;
import io.varve.bench.measure.Figure;
import io.varve.bench.measure.Round;
import io.varve.bench.stores.Contender;
import io.varve.bench.stores.Dataset;
import java.lang.management.ManagementFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Runs the rounds of increments on one store, which its first round fills. Used by one thread. */
final class IncrementRounds {
  private static final int KEYS = 1_000_000;
  private static final int HOT_KEYS = 5;
  private static final double HOT_SHARE = 0.8;

  private @Nullable Contender opened;
  private long acknowledged;

  Round run(Task task) throws Exception {
    if (opened == null) {
      opened = task.kind().open(task.directory(), task.workload().durability);
      opened.load(KEYS);
    }
    Contender store = opened;
    var disk = new DiskWrites(task.directory());
    double writtenBefore = disk.syncedBytes();
    double cpuBefore = cpuSecondsOfOtherThreads();
    var conflicts = new LongAdder();
    Round round =
        CallLoop.run(
                task.threads(),
                task.seconds(),
                _ -> conflicts.add(store.increment(nextKey(task.workload()))))
            .requireNoErrors()
            .toRound();
    acknowledged += (long) round.operations();
    long sum = store.sum();
    if (sum != acknowledged) {
      throw new IllegalStateException(
          "The store has %s of %s increments.".formatted(sum, acknowledged));
    }
    double bytes = round.operations() * (Dataset.KEY_BYTES + Dataset.COUNTER_VALUE_BYTES);
    return round
        .with(Figure.STARTED_OVER_PER_SECOND, conflicts.sum() / round.get(Figure.SECONDS))
        .withCpu(Figure.CPU_US, cpuSecondsOfOtherThreads() - cpuBefore)
        .with(Figure.WRITTEN_PER_BYTE, (disk.syncedBytes() - writtenBefore) / bytes);
  }

  private static int nextKey(Workload workload) {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    return random.nextInt(
        workload == Workload.HOT && random.nextDouble() < HOT_SHARE ? HOT_KEYS : KEYS);
  }

  /** This thread only checks the sum, which can take as much processor time as the round. */
  private static double cpuSecondsOfOtherThreads() {
    return CallLoop.cpuSeconds()
        - ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 1e9;
  }
}
