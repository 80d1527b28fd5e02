package io.varve.bench.etcd;

import com.google.errorprone.annotations.FormatMethod;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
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
  private static final double NANOS_PER_SECOND = 1e9;

  @CommandLine.Spec
  @SuppressWarnings("NullAway.Init") // picocli sets it
  private CommandLine.Model.CommandSpec spec;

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
  public Integer call() throws InterruptedException {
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
    return 0;
  }

  @FormatMethod
  private void print(String format, Object... values) {
    spec.commandLine().getOut().println(String.format(Locale.ROOT, format, values));
  }
}
