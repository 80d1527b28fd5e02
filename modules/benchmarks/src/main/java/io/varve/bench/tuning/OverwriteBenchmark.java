package io.varve.bench.tuning;

import io.varve.bench.measure.Benchmark;
import io.varve.bench.measure.CallLoop;
import io.varve.bench.measure.DiskWrites;
import io.varve.bench.measure.RunDirectory;
import io.varve.embedded.Bytes;
import io.varve.embedded.Options;
import io.varve.embedded.Transaction;
import io.varve.embedded.Varve;
import io.varve.model.api.Durability;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The command {@code overwrite}: the size and the rate of a store whose history is at its limit.
 */
@Command(
    name = "overwrite",
    description = {
      "Overwrites 200,000 keys with values of 600 bytes, in process, with the default retention.",
      "Prints a line for each minute. The disk needs 40 GB of free space."
    })
public final class OverwriteBenchmark extends Benchmark {
  private static final int KEYS = 200_000;
  private static final int VALUE_BYTES = 600;
  private static final int PUTS_PER_COMMIT = 10;
  private static final int THREADS = 2;
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final double NANOS_PER_SECOND = 1e9;
  private static final double BYTES_PER_GIB = 1 << 30;

  @Option(names = "--minutes", defaultValue = "30", description = "How long to write.")
  private int minutes;

  @Option(
      names = "--idle-minutes",
      defaultValue = "5",
      description = "How long to watch the store afterward.")
  private int idleMinutes;

  @Option(names = "--rate", defaultValue = "0", description = "Puts a second; 0 for no limit.")
  private int rate;

  private final LongAdder puts = new LongAdder();
  private final LongAdder refused = new LongAdder();
  private volatile boolean isWriting = true;

  @Override
  public Integer call() throws IOException, InterruptedException, ExecutionException {
    Path path = RunDirectory.in(parent).next();
    Options options = Options.defaults().withDurability(Durability.SYNC_ON_INTERVAL);
    try (Varve store = Varve.open(path, options);
        ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
      List<Future<?>> writers =
          Stream.<Future<?>>generate(() -> threads.submit(() -> write(store)))
              .limit(THREADS)
              .toList();
      System.out.println("minute   puts/s  refused  peak GiB  bytes written/byte  CPU us/put");
      try {
        for (int minute = 1; minute <= minutes + idleMinutes; minute++) {
          isWriting = minute <= minutes;
          report(minute, path.resolve("db").toFile(), new DiskWrites(path));
          for (Future<?> writer : writers.stream().filter(Future::isDone).toList()) {
            writer.get(); // throws if the writer has failed
          }
        }
      } finally {
        isWriting = false;
      }
    }
    return CommandLine.ExitCode.OK;
  }

  private void write(Varve store) {
    long periodNanos = rate <= 0 ? 0 : (long) (NANOS_PER_SECOND * PUTS_PER_COMMIT * THREADS / rate);
    for (long dueNanos = System.nanoTime(); isWriting; dueNanos += periodNanos) {
      LockSupport.parkNanos(dueNanos - System.nanoTime());
      try {
        var _ = store.write(this::putRandomValues);
        puts.add(PUTS_PER_COMMIT);
      } catch (StoreException e) {
        if (e.code() != ErrorCode.WRITE_STALL) {
          throw e;
        }
        refused.increment();
      }
    }
  }

  private void putRandomValues(Transaction transaction) {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    for (int i = 0; i < PUTS_PER_COMMIT; i++) {
      byte[] value = new byte[VALUE_BYTES];
      random.nextBytes(value);
      transaction.put(Bytes.of("k/" + random.nextInt(KEYS)), Bytes.copyOf(value));
    }
  }

  /** Watches the store for a minute, and prints the line of that minute. */
  private void report(int minute, File database, DiskWrites disk)
      throws IOException, InterruptedException {
    long beganNanos = System.nanoTime();
    double writtenBefore = disk.syncedBytes();
    double cpuBefore = CallLoop.cpuSeconds();
    long peakBytes = 0;
    while (System.nanoTime() - beganNanos < MINUTE.toNanos()) {
      Thread.sleep(Duration.ofSeconds(1));
      File[] files = Objects.requireNonNull(database.listFiles());
      peakBytes = Math.max(peakBytes, Stream.of(files).mapToLong(File::length).sum());
    }
    double writtenBytes = disk.syncedBytes() - writtenBefore;
    long count = puts.sumThenReset();
    System.out.printf(
        Locale.ROOT,
        "%6d %,8.0f %8d %9.1f %19.1f %11.1f%n",
        minute,
        count * NANOS_PER_SECOND / (System.nanoTime() - beganNanos),
        refused.sumThenReset(),
        peakBytes / BYTES_PER_GIB,
        isWriting ? writtenBytes / count / VALUE_BYTES : Double.NaN,
        isWriting ? (CallLoop.cpuSeconds() - cpuBefore) * 1e6 / count : Double.NaN);
  }
}
