package io.varve.bench.retention;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;

/** Runs writers for some minutes, and prints their rate and the size of the store each minute. */
final class TimedLoad {
  private static final int SECONDS_PER_MINUTE = 60;
  private static final long SECOND_NANOS = 1_000_000_000L;

  private final MaintainedStore store;
  private final int seconds;
  private final LongAdder writes = new LongAdder();
  private final long beganNanos = System.nanoTime();
  private volatile boolean isOver;

  TimedLoad(MaintainedStore store, double minutes) {
    this.store = store;
    this.seconds = Math.max(1, (int) (minutes * SECONDS_PER_MINUTE));
  }

  /**
   * A thread that writes.
   *
   * @param pause the time from one step to the next; zero for full speed
   * @param step commits once, and returns the number of its writes
   */
  record Writer(Duration pause, IntSupplier step) {}

  /**
   * What a run measured.
   *
   * @param rates the writes a second of each minute
   * @param peakDiskBytes the most that database and log took together, sampled each second
   */
  record Result(List<Long> rates, long peakDiskBytes, long peakLogBytes) {}

  Result run(List<Writer> writers) throws IOException, InterruptedException, ExecutionException {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> running = new ArrayList<>();
      writers.forEach(writer -> running.add(threads.submit(() -> write(writer))));
      try {
        return observe(running);
      } finally {
        isOver = true;
      }
    }
  }

  private void write(Writer writer) {
    for (long step = 1; !isOver; step++) {
      writes.add(writer.step().getAsInt());
      parkUntil(beganNanos + step * writer.pause().toNanos());
    }
  }

  private static void parkUntil(long nanos) {
    while (nanos - System.nanoTime() > 0) {
      LockSupport.parkNanos(nanos - System.nanoTime());
    }
  }

  private Result observe(List<Future<?>> running)
      throws IOException, InterruptedException, ExecutionException {
    List<Long> rates = new ArrayList<>();
    long peakDiskBytes = 0;
    long peakLogBytes = 0;
    for (int second = 1; second <= seconds; second++) {
      parkUntil(beganNanos + second * SECOND_NANOS);
      for (Future<?> writer : running) {
        if (writer.isDone()) {
          var _ = writer.get(); // throws its failure
        }
      }
      MaintainedStore.Sizes now = store.sizes();
      peakDiskBytes = Math.max(peakDiskBytes, now.dbBytes() + now.logBytes());
      peakLogBytes = Math.max(peakLogBytes, now.logBytes());
      if (second % SECONDS_PER_MINUTE == 0 || second == seconds) {
        rates.add(writes.sumThenReset() / ((second - 1) % SECONDS_PER_MINUTE + 1));
        RetentionCommand.print(
            "minute %3d: %,7d writes/s, db %,6d MiB, of it meta %,7d KiB, log %,5d MiB, history"
                + " %,6d MiB",
            rates.size(),
            rates.getLast(),
            now.dbBytes() >> 20,
            now.metaBytes() >> 10,
            now.logBytes() >> 20,
            now.historyBytes() >> 20);
      }
    }
    return new Result(rates, peakDiskBytes, peakLogBytes);
  }
}
