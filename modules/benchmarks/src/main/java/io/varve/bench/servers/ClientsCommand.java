package io.varve.bench.servers;

import io.varve.bench.measure.Runner;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code clients}: starts servers and measures them through their Java libraries. */
@Command(
    name = "clients",
    description = {
      "Compares VarveClient with JDBC, Lettuce and jetcd, also at transactions, in alternating"
          + " rounds.",
      "One server runs at a time; the others are suspended. Failed calls are counted."
    })
public final class ClientsCommand extends ServerBenchmark {

  @Option(names = "--workloads", split = ",", description = "Any of get, put and transfer.")
  private List<ClientWorkload> workloads = List.of(ClientWorkload.values());

  ClientsCommand() {
    rounds = 5;
    seconds = 2;
  }

  @Override
  Map<String, Object> checkOptions() {
    return Map.of();
  }

  @Override
  void measure() throws Exception {
    Runner<Server> runner =
        start(
            server -> {
              server.client().makeSerializable();
              server.client().preload(ClientWorkload.initialEntries());
            });
    interleave(runner, loads(workloads, (workload, server) -> workload.callOf(server.client())));
  }
}
