package io.varve.bench.watch;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code watch}: one writer, and many who watch what it writes. */
@Command(
    name = "watch",
    sortOptions = false,
    showDefaultValues = true,
    description = {
      "Measures how commits of one writer reach those who watch.",
      "",
      "A delay begins when the writer hears that its commit is done."
    })
public final class WatchLoad implements Callable<Integer> {
  private static final double NANOS_PER_SECOND = 1e9;
  private static final double NANOS_PER_MS = 1e6;
  private static final int MAX_WRITES = 10_000_000;

  @Option(names = "--url", defaultValue = "http://127.0.0.1:8080", description = "The server.")
  private URI url = URI.create("");

  @Option(
      names = "--target",
      defaultValue = "VARVE",
      description = "What it is: ${COMPLETION-CANDIDATES}.")
  private WatchedServer target = WatchedServer.VARVE;

  @Option(names = "--watchers", defaultValue = "100", description = "Streams at a time.")
  private int watchers;

  @Option(
      names = "--keys",
      defaultValue = "1",
      description = "Keys that are written; the watchers are spread over them.")
  private int keys;

  @Option(names = "--idle", description = "Nobody watches what is written.")
  private boolean isIdle;

  @Option(names = "--rate", defaultValue = "0", description = "Writes a second; 0 for all it can.")
  private int rate;

  @Option(names = "--seconds", defaultValue = "10", description = "Length of the run.")
  private int seconds;

  @Option(names = "--warmup", defaultValue = "5", description = "Seconds before it.")
  private int warmup;

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** When each number was acknowledged. */
  private final AtomicLongArray commits = new AtomicLongArray(MAX_WRITES);

  private int written;

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (Watchers all = new Watchers(target, url, watchers, i -> "watched" + i % keys, commits)) {
      all.awaitReady();
      write(warmup);
      all.takeDelays();
      long began = System.nanoTime();
      Histogram writes = write(seconds);
      Histogram delays = all.takeDelays();
      double took = (System.nanoTime() - began) / NANOS_PER_SECOND;
      System.out.printf(
          Locale.ROOT,
          "%s watchers %d keys %d rate %d: writes/s %.0f, write p99 ms %.2f, events/s %.0f, delay"
              + " p50 ms %.2f p99 ms %.2f%n",
          target.name().toLowerCase(Locale.ROOT),
          watchers,
          keys,
          rate,
          writes.getTotalCount() / took,
          writes.getValueAtPercentile(99) / NANOS_PER_MS,
          delays.getTotalCount() / took,
          delays.getValueAtPercentile(50) / NANOS_PER_MS,
          delays.getValueAtPercentile(99) / NANOS_PER_MS);
    }
    return 0;
  }

  /** Writes for so long; how long each write took. */
  private Histogram write(int forSeconds) throws IOException, InterruptedException {
    Histogram times = new Histogram(3);
    long began = System.nanoTime();
    long end = began + forSeconds * (long) NANOS_PER_SECOND;
    for (long i = 0; System.nanoTime() < end; i++) {
      if (rate > 0) {
        long due = began + (long) (i * NANOS_PER_SECOND / rate);
        LockSupport.parkNanos(due - System.nanoTime());
      }
      String key = (isIdle ? "other" : "watched") + ThreadLocalRandom.current().nextInt(keys);
      long sent = System.nanoTime();
      HttpResponse<String> response =
          client.send(target.put(url, key, written), BodyHandlers.ofString());
      if (response.statusCode() >= 300) {
        throw new IOException("A write got status " + response.statusCode() + ".");
      }
      long acknowledged = System.nanoTime();
      commits.set(written++, acknowledged);
      times.recordValue(acknowledged - sent);
    }
    return times;
  }
}
