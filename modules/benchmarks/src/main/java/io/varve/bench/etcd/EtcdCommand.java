package io.varve.bench.etcd;

import io.varve.bench.measure.Figure;
import io.varve.bench.measure.Results;
import io.varve.bench.measure.Round;
import io.varve.bench.measure.Runner;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;

/** Measures servers of etcd's API that are running already. */
@CommandLine.Command(
    name = "etcd",
    mixinStandardHelpOptions = true,
    description = {
      "Measures running servers of etcd's v3 API with one gRPC client. Writes to them.",
      "Prints the calls per second at 64 in flight, in alternating rounds."
    })
public final class EtcdCommand implements Callable<Integer> {

  @CommandLine.Option(names = "--workloads", split = ",", defaultValue = "put,txn,range,watch")
  private List<Workload> workloads = List.of();

  @CommandLine.Option(names = "--rounds", defaultValue = "3")
  private int rounds;

  @CommandLine.Option(names = "--seconds", defaultValue = "5")
  private int seconds;

  @CommandLine.Option(names = "--warm-up-seconds", defaultValue = "10")
  private int warmUpSeconds;

  @CommandLine.Parameters(paramLabel = "NAME=HOST:PORT/PID", arity = "1..*")
  private List<String> names = List.of();

  @Override
  public Integer call() throws Exception {
    List<Endpoint> servers = names.stream().map(Endpoint::new).toList();
    Results results = new Results(servers.getFirst().name());
    for (Workload workload : workloads) {
      Runner<Endpoint> runner = new Runner<>(servers, Runner.Order.REVERSING, results);
      runner.eachInTurn(
          server -> {
            workload.prepare(server);
            var _ = workload.run(server, Duration.ofSeconds(warmUpSeconds));
          });
      runner.run(0, rounds, workload.name(), (server, _) -> measure(workload, server));
    }
    results.summary().print();
    servers.forEach(Endpoint::close);
    return 0;
  }

  private Round measure(Workload workload, Endpoint server) throws InterruptedException {
    long cpuNanos = server.cpuNanos();
    ClosedLoop.Result result = workload.run(server, Duration.ofSeconds(seconds));
    return new Round(Workload.IN_FLIGHT, (double) result.calls(), result.nanos() / 1e9)
        .withCpu(Figure.SERVER_CPU_US, (server.cpuNanos() - cpuNanos) / 1e9);
  }
}
