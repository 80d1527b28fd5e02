package io.varve.bench.tuning;

import io.varve.bench.measure.CallLoop;
import io.varve.bench.measure.Figure;
import io.varve.bench.measure.Round;
import io.varve.bench.measure.Runner;
import io.varve.bench.stores.Dataset;
import io.varve.bench.stores.VarveContender;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.status.StorageStats;
import io.varve.txn.ReadPoint;
import io.varve.txn.bulk.AdaptiveBatchSettings;
import java.util.Objects;
import java.util.SplittableRandom;

/**
 * A store in this process that does fixed amounts of work. Each amount is charged with the flushes,
 * prunes and compactions that it causes, so only one trial may work at a time.
 */
final class Trial implements Runner.Contender, AutoCloseable {

  private final String name;
  private final VarveContender varve;
  private final int keys;
  private final int valueBytes;

  /** Opens the store. It has {@code keys} keys once they are loaded. */
  Trial(String name, TrialSettings settings, int keys, int valueBytes) {
    this.name = name;
    this.varve =
        new VarveContender(settings.engine(), settings.store(), AdaptiveBatchSettings.DEFAULTS);
    this.keys = keys;
    this.valueBytes = valueBytes;
  }

  /** What an operation does with a key that is drawn evenly from all keys. */
  enum Operation {
    READ,
    /** Reads the key and writes it, in one transaction. */
    UPDATE
  }

  @Override
  public String name() {
    return name;
  }

  private StorageStats engine() {
    return varve.engineStats();
  }

  /** Loads the keys in rising order, and waits for their maintenance. */
  void load() throws InterruptedException {
    varve.write(keys, Dataset::orderedKey, i -> Dataset.halfRandom(i, valueBytes));
    settle();
  }

  Round run(Operation operation, int count, int threads, long seed) throws InterruptedException {
    // Each thread creates its own generator, so that no two generators share a cache line.
    SplittableRandom[] randoms = new SplittableRandom[threads];
    long compacted = compactedBytes();
    double cpuBefore = CallLoop.cpuSeconds();
    Round round =
        CallLoop.repeat(
                threads,
                count / threads,
                thread -> {
                  if (randoms[thread] == null) {
                    randoms[thread] = new SplittableRandom(seed * threads + thread);
                  }
                  Key key = key(randoms[thread].nextInt(keys));
                  switch (operation) {
                    case READ ->
                        varve.manager().read(ReadPoint.LATEST, view -> present(view.get(key)));
                    case UPDATE ->
                        varve.update(
                            key, _ -> Dataset.halfRandom(randoms[thread].nextInt(), valueBytes));
                  }
                })
            .requireNoErrors()
            .toRound();
    settle();
    return round
        .withCpu(Figure.SETTLED_CPU_US, CallLoop.cpuSeconds() - cpuBefore)
        .with(Figure.COMPACTED_BYTES, (compactedBytes() - compacted) / round.operations())
        .with(Figure.SST_MIB, engine().totalSstBytes() >> 20);
  }

  private static Entry present(Entry entry) {
    return Objects.requireNonNull(entry, "a key that was loaded is missing");
  }

  private static Key key(int number) {
    return Key.wrap(Dataset.orderedKey(number));
  }

  private void settle() throws InterruptedException {
    varve.flush();
    varve.pruneAll();
    varve.settle();
  }

  private long compactedBytes() {
    return engine().tickers().compactionWriteBytes();
  }

  @Override
  public void close() {
    varve.close();
  }
}
