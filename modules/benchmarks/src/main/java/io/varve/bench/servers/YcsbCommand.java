package io.varve.bench.servers;

import io.varve.bench.measure.Runner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code ycsb}: starts servers, fills them, and measures YCSB's core workloads. */
@Command(
    name = "ycsb",
    description = {
      "Compares the rates and latencies of Varve and PostgreSQL under YCSB, in alternating rounds.",
      "One server runs at a time. The exit code is 1 if a measured call has failed."
    })
public final class YcsbCommand extends ServerBenchmark {

  @Option(
      names = "--workloads",
      split = ",",
      defaultValue = "A,B,C,F,E",
      description = "Any of A, B, C, E and F.")
  private List<YcsbWorkload> workloads = List.of();

  @Option(names = "--rate", description = "Calls per second of the fixed-rate rounds; 0 for none.")
  private int rate = 2000;

  @Option(names = "--rate-workload", description = "The workload of the fixed-rate rounds.")
  private YcsbWorkload rateWorkload = YcsbWorkload.A;

  @Option(
      names = "--rate-seconds",
      split = ",",
      description = "Length of a fixed-rate round for each server, if not --seconds.")
  private List<Double> rateSeconds = List.of();

  @Option(names = "--records", description = "Records in each store.")
  private int records = 2_000_000;

  @Option(names = "--value-bytes", description = "Bytes of a record.")
  private int valueBytes = 1000;

  @Option(names = "--uniform", description = "Chooses all keys equally often, not by Zipf's law.")
  private boolean isUniform;

  @Option(names = "--memory", description = "MiB of memory for which each server is configured.")
  private int memory = 768;

  @Option(
      names = "--cgroup",
      description =
          "A cgroup below which each server, with its page cache, is limited to --memory.")
  private @Nullable Path cgroup;

  private MemoryLimits limits;

  YcsbCommand() {
    threads = List.of(32);
    seconds = 90;
    leadIn = 2;
    warmup = 80;
    peerWarmup = null; // as long as that of Varve
  }

  @Override
  public Integer call() throws Exception {
    try (MemoryLimits created = new MemoryLimits(memory, cgroup)) {
      limits = created;
      super.call();
      return results.hasErrors() ? 1 : 0;
    }
  }

  @Override
  Map<String, Object> checkOptions() {
    require(
        records > 0 && valueBytes > 0 && memory > 0,
        "--records, --value-bytes and --memory must be positive.");
    require(
        rateSeconds.isEmpty()
            || (rateSeconds.size() == specs.size() && Collections.min(rateSeconds) > 0),
        "--rate-seconds needs one positive number for each server.");
    require(rate >= 0, "--rate must not be negative.");
    requireVarveOrPostgresql("YCSB runs only on Varve and PostgreSQL.");
    return Map.of("records", records, "memory_mib", memory);
  }

  @Override
  Server launch(ServerSpec server) throws IOException {
    return new Server(server, 1, directory.next(), null, limits.customizerFor(server.kind()));
  }

  @Override
  void measure() throws Exception {
    Map<Server, YcsbDriver> drivers = new HashMap<>();
    Runner<Server> runner =
        start(
            server -> {
              server.syncAfterEachTurn();
              drivers.put(
                  server,
                  new YcsbDriver(
                      (OrderedStoreClient) server.client(), records, valueBytes, isUniform));
              drivers.get(server).load();
            });
    List<Load> loads = loads(workloads, (workload, server) -> drivers.get(server).callOf(workload));
    for (Load load : loads) {
      System.out.println("Warm-up with " + load.name());
      runner.eachInTurn(server -> run(server, load, 0, warmupOf(server) / loads.size()));
    }
    // The rounds of a workload run in a row, so that the workload pays for its own compactions.
    for (Load load : loads) {
      runner.run(0, rounds, List.of(measured(load)));
    }
    if (rate > 0) {
      var load =
          new Load(
              rateWorkload + " at " + rate + "/s",
              Collections.max(threads),
              rate,
              server -> drivers.get(server).callOf(rateWorkload));
      runner.run(
          0,
          rounds,
          List.of(
              new Runner.Workload<>(
                  load.name(), (server, _) -> run(server, load, leadIn, rateSecondsOf(server)))));
    }
  }

  private double rateSecondsOf(Server server) {
    return rateSeconds.isEmpty() ? seconds : rateSeconds.get(specs.indexOf(server.spec()));
  }
}
