package io.varve.log.segment;

import io.varve.log.AppendCallback;
import io.varve.log.Commit;
import io.varve.log.LogIdentity;
import io.varve.log.LogListener;
import io.varve.log.Write;
import io.varve.log.codec.LogRecordCodec;
import io.varve.log.file.DiskLogFiles;
import io.varve.model.Key;
import io.varve.model.StoreId;
import io.varve.model.Value;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * Compares ways to write the log records of commits of 168 bytes, one after the other, in rounds
 * that alternate: {@code benchmarks.jar log-writing DIRECTORY [ROUNDS]}. The directory is made and
 * stays.
 */
public final class LogWritingBenchmark {
  private static final int UNSYNCED_COMMITS = 200_000;
  private static final int SYNCED_COMMITS = 1_500;

  private LogWritingBenchmark() {}

  /** A way to write; made for each round. */
  private interface Way extends AutoCloseable {
    void write(Commit commit);

    @Override
    void close() throws IOException;
  }

  private interface Maker {
    Way make(Path directory, boolean syncs) throws IOException;
  }

  private record Contender(String name, Maker maker) {}

  /** Prints the median and the fastest round of each way; the status to exit with. */
  public static int run(PrintStream out, String... arguments) throws IOException {
    if (arguments.length == 0) {
      out.println("log-writing DIRECTORY [ROUNDS]");
      return 2;
    }
    Path directory = Path.of(arguments[0]);
    int rounds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 5;
    List<Contender> contenders =
        List.of(
            new Contender("in place", (d, s) -> segments(d, s, false)),
            new Contender("as the service does", (d, s) -> segments(d, s, true)));
    out.printf(Locale.ROOT, "A log record has %d bytes.%n", LogRecordCodec.size(commit(1)));
    compare(out, directory.resolve("unsynced"), contenders, rounds, false);
    compare(out, directory.resolve("synced"), contenders, rounds, true);
    return 0;
  }

  private static void compare(
      PrintStream out, Path directory, List<Contender> contenders, int rounds, boolean syncs)
      throws IOException {
    double[][] micros = new double[contenders.size()][rounds];
    for (int round = -1; round < rounds; round++) { // the first one is for warming up
      for (int i = 0; i < contenders.size(); i++) {
        Path own = directory.resolve("round-" + round + "-" + i);
        double measured = measure(contenders.get(i), own, syncs);
        if (round >= 0) {
          micros[i][round] = measured;
        }
      }
    }
    double base = median(micros[0]);
    for (int i = 0; i < contenders.size(); i++) {
      out.printf(
          Locale.ROOT,
          "%-8s %-26s median %8.2f us  min %8.2f us  first / this %6.2f%n",
          syncs ? "sync" : "no sync",
          contenders.get(i).name(),
          median(micros[i]),
          Arrays.stream(micros[i]).min().orElse(0),
          base / median(micros[i]));
    }
  }

  private static double measure(Contender contender, Path directory, boolean syncs)
      throws IOException {
    Files.createDirectories(directory);
    int count = syncs ? SYNCED_COMMITS : UNSYNCED_COMMITS;
    List<Commit> commits = new ArrayList<>(count);
    for (int i = 1; i <= count; i++) {
      commits.add(commit(i));
    }
    try (Way way = contender.maker().make(directory, syncs)) {
      long started = System.nanoTime();
      for (Commit commit : commits) {
        way.write(commit);
      }
      return (System.nanoTime() - started) / 1e3 / count;
    }
  }

  private static double median(double[] numbers) {
    double[] sorted = numbers.clone();
    Arrays.sort(sorted);
    return sorted[sorted.length / 2];
  }

  private static Commit commit(long revision) {
    Value value = Value.wrap(new byte[120], null);
    return new Commit(
        revision,
        revision - 1,
        1_700_000_000_000L,
        null,
        null,
        List.of(new Write(Key.of(String.format(Locale.ROOT, "key-%026d", revision)), value)));
  }

  private static Way segments(Path directory, boolean syncs, boolean ownThread) throws IOException {
    LogThreads threads = new LogThreads();
    Random nonces = new Random(1);
    LogSettings settings =
        new LogSettings(
            new LogIdentity(StoreId.of(1), 1),
            LogSettings.DEFAULT_SEGMENT_BYTES,
            syncs,
            InstantSource.system(),
            nonces::nextLong,
            ownThread ? threads.writer() : Runnable::run,
            threads.preparer(),
            LogListener.NONE);
    SegmentedCommitLog log = SegmentedCommitLog.create(new DiskLogFiles(directory), settings, 0, 0);
    return new Way() {
      @Override
      public void write(Commit commit) {
        CompletableFuture<Long> written = new CompletableFuture<>();
        log.append(List.of(commit), new Waiting(written));
        written.join();
      }

      @Override
      public void close() {
        log.close();
        threads.close();
      }
    };
  }

  private record Waiting(CompletableFuture<Long> written) implements AppendCallback {
    @Override
    public void done(long durableUpTo) {
      written.complete(durableUpTo);
    }

    @Override
    public void failed(Throwable cause) {
      written.completeExceptionally(cause);
    }
  }
}
