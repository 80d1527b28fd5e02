package io.varve.bench.compare;

import io.varve.bench.measure.CallLoop;
import io.varve.bench.measure.DiskWrites;
import io.varve.bench.measure.Figure;
import io.varve.bench.measure.Round;
import io.varve.bench.measure.RunDirectory;
import io.varve.bench.stores.BulkContender;
import io.varve.bench.stores.Dataset;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.function.IntFunction;

/** Runs the rounds that write many entries. Only the writes and their maintenance are timed. */
final class BulkRounds {
  private static final int BULK_ENTRIES = 100_000;
  private static final int BLOCKS = 100;
  private static final int BLOCK_ENTRIES = 10_000;
  private static final int CHECKED_ENTRIES = 100;

  private final Task task;
  private double entries;
  private double acknowledgedSeconds;
  private double flushedSeconds;

  private BulkRounds(Task task) {
    this.task = task;
  }

  /** Runs a round, whose costs include opening and closing its stores. */
  static Round run(Task task) throws Exception {
    var disk = new DiskWrites(Files.createDirectories(task.directory()));
    var round = new BulkRounds(task);
    if (task.workload() == Workload.LOAD_FULL) {
      try (BulkContender store = round.open()) {
        store.load(task.entries(), Dataset::key, Dataset::bulkValue);
        store.flush();
        store.settle();
      }
    }
    double writtenBefore = disk.syncedBytes();
    double cpuBefore = CallLoop.cpuSeconds();
    round.write();
    double bytes = round.entries * (Dataset.KEY_BYTES + Dataset.BULK_VALUE_BYTES);
    return new Round(1, round.entries, round.flushedSeconds)
        .with(Figure.PER_SECOND, round.entries / round.acknowledgedSeconds)
        .with(Figure.FLUSHED_PER_SECOND, round.entries / round.flushedSeconds)
        .withCpu(Figure.CPU_US, CallLoop.cpuSeconds() - cpuBefore)
        .with(Figure.WRITTEN_PER_BYTE, (disk.syncedBytes() - writtenBefore) / bytes);
  }

  private BulkContender open() throws Exception {
    return task.kind().openForBulk(task.directory(), task.workload().durability);
  }

  private void write() throws Exception {
    boolean isRepeated = task.workload() != Workload.BLOCKS && !task.workload().isLoad();
    do {
      try (BulkContender store = open()) {
        switch (task.workload()) {
          case BLOCKS -> commitBlocks(store);
          case LOAD -> load(store, task.entries(), Dataset::key);
          case LOAD_FULL -> load(store, task.entries(), i -> Dataset.key(task.entries() / 2 + i));
          default -> load(store, BULK_ENTRIES, Dataset::orderedKey);
        }
      }
      RunDirectory.delete(task.directory());
    } while (isRepeated && flushedSeconds < task.seconds());
  }

  private void load(BulkContender store, int count, IntFunction<byte[]> keys) throws Exception {
    long started = System.nanoTime();
    store.load(count, keys, Dataset::bulkValue);
    finish(store, count, started);
    check(store, count, keys, Dataset::bulkValue);
  }

  private void commitBlocks(BulkContender store) throws Exception {
    store.load(BLOCK_ENTRIES / 2, Dataset::key, Dataset::bulkValue);
    store.flush();
    long started = System.nanoTime();
    for (int block = 1; block <= BLOCKS; block++) {
      store.commit(BLOCK_ENTRIES, keysOf(block), valuesOf(block));
    }
    finish(store, BLOCKS * BLOCK_ENTRIES, started);
    check(store, BLOCK_ENTRIES, keysOf(BLOCKS), valuesOf(BLOCKS));
  }

  /** Notes that {@code count} entries are acknowledged, and brings them into SST files. */
  private void finish(BulkContender store, int count, long startedNanos) throws Exception {
    entries += count;
    acknowledgedSeconds += (System.nanoTime() - startedNanos) / 1e9;
    store.flush();
    if (task.workload().isLoad()) {
      store.settle();
    }
    flushedSeconds += (System.nanoTime() - startedNanos) / 1e9;
  }

  /** Returns distinct keys: new keys take turns with keys that are drawn from all earlier keys. */
  private static IntFunction<byte[]> keysOf(int block) {
    int earlier = block * (BLOCK_ENTRIES / 2);
    int[] offsets = new SplittableRandom(block).ints(BLOCK_ENTRIES / 2, 0, block).toArray();
    return i -> Dataset.key(i % 2 == 0 ? earlier + i / 2 : i / 2 * block + offsets[i / 2]);
  }

  private static IntFunction<byte[]> valuesOf(int block) {
    return i -> Dataset.bulkValue(block * BLOCK_ENTRIES + i);
  }

  /** Reads a sample, because the rate of a store that loses entries means nothing. */
  private static void check(
      BulkContender store, int entries, IntFunction<byte[]> keys, IntFunction<byte[]> values)
      throws Exception {
    for (int i : new SplittableRandom(entries).ints(CHECKED_ENTRIES, 0, entries).toArray()) {
      if (!Arrays.equals(store.get(keys.apply(i)), values.apply(i))) {
        throw new IllegalStateException("the store does not have the value of entry " + i);
      }
    }
  }
}
