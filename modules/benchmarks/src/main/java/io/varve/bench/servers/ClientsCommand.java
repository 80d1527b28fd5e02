package io.varve.bench.servers;

import io.varve.bench.measure.Round;
import io.varve.bench.measure.Runner;
import java.util.HashMap;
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

  @Option(
      names = "--workloads",
      split = ",",
      description = "Any of get, put, transfer, pay and jobs.")
  private List<ClientWorkload> workloads =
      List.of(ClientWorkload.GET, ClientWorkload.PUT, ClientWorkload.TRANSFER);

  @Option(names = "--secure", description = "Use TLS, and a token or a password.")
  private boolean isSecure;

  private final Map<Server, JobRounds> jobs = new HashMap<>();

  ClientsCommand() {
    rounds = 5;
    seconds = 5;
  }

  @Override
  Map<String, Object> checkOptions() {
    boolean pays = workloads.contains(ClientWorkload.PAY);
    if (isSecure || pays || workloads.contains(ClientWorkload.JOBS)) {
      requireVarveOrPostgresql("--secure, pay and jobs work only with Varve and PostgreSQL.");
    }
    require(
        !pays || !workloads.contains(ClientWorkload.TRANSFER),
        "Run pay without transfer, whose isolation level would slow down PostgreSQL's UPDATE.");
    return Map.of("secure", isSecure);
  }

  @Override
  void measure() throws Exception {
    credentials = isSecure ? Credentials.create(directory.next()) : null;
    Runner<Server> runner =
        start(
            server -> {
              if (workloads.contains(ClientWorkload.TRANSFER)) {
                server.client().makeSerializable();
              }
              server.client().preload(ClientWorkload.initialEntries());
            });
    interleave(runner, loads(workloads, (workload, server) -> workload.callOf(server.client())));
  }

  @Override
  Round run(Server server, Load load, double before, double length) throws Exception {
    if (!load.name().equals(ClientWorkload.JOBS.toString())) {
      return super.run(server, load, before, length);
    }
    JobRounds.Measurement measurement =
        call -> {
          if (before > 0) {
            server.awaitQuiet(); // or the round would pay for the filling of the queue
          }
          return super.run(
              server, new Load(load.name(), load.threads(), 0, _ -> call), before, length);
        };
    return jobs.computeIfAbsent(server, _ -> new JobRounds())
        .run(
            () -> (JobQueue) StoreClient.connect(server, 1),
            load.threads(),
            before + length,
            measurement);
  }
}
