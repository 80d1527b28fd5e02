package io.varve.bench.etcd;

import com.google.errorprone.annotations.FormatMethod;
import com.google.protobuf.ByteString;
import io.varve.etcd.api.CompactionRequest;
import io.varve.etcd.api.RangeRequest;
import io.varve.etcd.api.RangeResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine;

/** Measures servers of etcd's API that are running already. */
@CommandLine.Command(
    name = "etcd",
    mixinStandardHelpOptions = true,
    description = "Measures running servers of etcd's v3 API with one gRPC client. Writes to them.")
public final class EtcdCommand {
  private static final double NANOS_PER_SECOND = 1e9;
  private static final double MEGABYTE = 1e6;

  @CommandLine.Spec
  @SuppressWarnings("NullAway.Init") // picocli sets it
  private CommandLine.Model.CommandSpec spec;

  @CommandLine.Command(description = "Calls per second at 64 in flight, in alternating rounds.")
  void throughput(
      @CommandLine.Option(names = "--workloads", split = ",", defaultValue = "put,txn,range,watch")
          List<Workload> workloads,
      @CommandLine.Option(names = "--rounds", defaultValue = "3") int rounds,
      @CommandLine.Option(names = "--seconds", defaultValue = "5") int seconds,
      @CommandLine.Option(names = "--warm-up-seconds", defaultValue = "10") int warmUpSeconds,
      @CommandLine.Parameters(paramLabel = "NAME=HOST:PORT/PID", arity = "1..*") List<String> names)
      throws InterruptedException {
    List<Endpoint> servers = names.stream().map(Endpoint::new).toList();
    for (Workload workload : workloads) {
      for (Endpoint server : servers) {
        workload.prepare(server);
        var _ = workload.run(server, Duration.ofSeconds(warmUpSeconds));
      }
      for (int round = 0; round < rounds; round++) {
        for (Endpoint server : round % 2 == 0 ? servers : servers.reversed()) {
          long cpuNanos = server.cpuNanos();
          ClosedLoop.Result result = workload.run(server, Duration.ofSeconds(seconds));
          print(
              "%-5s %-6s %,10.0f a second, %7.2f us of the server's processor time each",
              workload,
              server.name(),
              result.calls() * NANOS_PER_SECOND / result.nanos(),
              (server.cpuNanos() - cpuNanos) / 1e3 / result.calls());
        }
      }
    }
    servers.forEach(Endpoint::close);
  }

  @CommandLine.Command(description = "Loads keys, and lists them in pages at one revision.")
  void paging(
      @CommandLine.Option(names = "--keys", split = ",", defaultValue = "250000,1000000")
          List<Long> counts,
      @CommandLine.Option(names = "--limit", defaultValue = "1000") int limit,
      @CommandLine.Parameters(paramLabel = "NAME=HOST:PORT/PID") String name) {
    try (Endpoint server = new Endpoint(name)) {
      for (long count : counts) {
        Keys keys = new Keys("PAGING" + count, count, 64);
        keys.load(server);
        long startedNanos = System.nanoTime();
        list(server, keys, limit);
        long nanos = System.nanoTime() - startedNanos;
        print(
            "%s: %,d keys in %.1f s, %.2f us each",
            server.name(), count, nanos / NANOS_PER_SECOND, nanos / 1e3 / count);
      }
    }
  }

  private static void list(Endpoint server, Keys keys, int limit) {
    var request =
        RangeRequest.newBuilder().setKey(keys.start()).setRangeEnd(keys.end()).setLimit(limit);
    for (long left = keys.count(); left > 0; ) {
      RangeResponse page = server.blockingKv().range(request.build());
      if (page.getCount() != left) {
        throw new IllegalStateException("The count is " + page.getCount() + ", not " + left + ".");
      }
      left -= page.getKvsCount();
      request.setKey(page.getKvsList().getLast().getKey().concat(ByteString.copyFrom(new byte[1])));
      if (request.getRevision() == 0) {
        request.setRevision(page.getHeader().getRevision());
      }
    }
  }

  @CommandLine.Command(
      description = "Fills a store, overwrites it, and compacts after each twentieth of that.")
  void overwrite(
      @CommandLine.Option(names = "--gigabytes", required = true) double gigabytes,
      @CommandLine.Option(names = "--value-bytes", defaultValue = "16384") int valueBytes,
      @CommandLine.Option(names = "--in-flight", defaultValue = "8") int inFlight,
      @CommandLine.Option(names = "--in-key-order") boolean isInOrder,
      @CommandLine.Parameters(paramLabel = "NAME=HOST:PORT/PID") String name)
      throws IOException {
    try (Endpoint server = new Endpoint(name)) {
      Keys keys = new Keys("LARGE", (long) (gigabytes * 1e9 / valueBytes), valueBytes, isInOrder);
      long part = keys.count() / 20;
      for (long first = 0; first < 2 * keys.count(); first += part) {
        long offset = first;
        ClosedLoop.Calls puts = keys.puts(server);
        ClosedLoop.Result result =
            ClosedLoop.run(
                inFlight,
                number -> number < part,
                (slot, number, done) -> puts.start(slot, offset + number, done));
        print(
            "%5.1f GB written, %4.0f MB/s, longest put %5.0f ms, compaction %3.0f ms, resident"
                + " %5.0f MB (%.0f anonymous, peak %.0f)",
            (first + part) * valueBytes / 1e9,
            result.calls() * valueBytes * NANOS_PER_SECOND / MEGABYTE / result.nanos(),
            result.longestNanos() / 1e6,
            first < keys.count() ? 0 : compact(server) / 1e6,
            server.memoryBytes("VmRSS") / MEGABYTE,
            server.memoryBytes("RssAnon") / MEGABYTE,
            server.memoryBytes("VmHWM") / MEGABYTE);
      }
    }
  }

  /** Compacts at the newest revision, and returns the nanoseconds that the call took. */
  private static long compact(Endpoint server) {
    var any = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("none")).build();
    long revision = server.blockingKv().range(any).getHeader().getRevision();
    long startedNanos = System.nanoTime();
    var _ =
        server.blockingKv().compact(CompactionRequest.newBuilder().setRevision(revision).build());
    return System.nanoTime() - startedNanos;
  }

  @FormatMethod
  private void print(String format, Object... values) {
    spec.commandLine().getOut().println(String.format(Locale.ROOT, format, values));
  }
}
