package io.varve.bench.servers;

import io.varve.bench.measure.Figure;
import io.varve.bench.measure.Round;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code servers}: starts servers and measures their calls in turns. */
@Command(
    name = "servers",
    aliases = "clients",
    description = {
      "Compares servers at single calls over loopback, in alternating rounds.",
      "Each server is called through its Java client: VarveClient, JDBC, Lettuce or jetcd.",
      "One server runs at a time; the others are suspended, or idle if they are clusters.",
      "A bad response or a change of leader ends the run."
    })
public final class ServersCommand extends ServerBenchmark {
  /** A value holds its key. */
  private static final int MIN_VALUE_BYTES = Entries.KEY_BYTES;

  /** A batch of the preload must fit into one request. */
  private static final int MAX_VALUE_BYTES = 16_000;

  @Option(names = "--nodes", description = "Nodes of each Varve and etcd.")
  private int nodes = 1;

  @Option(names = "--follower", description = "Call a follower instead of the leader.")
  private boolean callsFollower;

  @Option(
      names = "--workloads",
      split = ",",
      defaultValue = "put,get",
      description = "Any of put, get, transfer, pay and jobs.")
  private List<LoadWorkload> workloads = List.of();

  @Option(names = "--starts", description = "Timed starts of each Varve, after rounds with puts.")
  private int starts = 3;

  @Option(names = "--first-seconds", description = "Length of the puts that follow a timed start.")
  private double firstSeconds = 10;

  @Option(names = "--keys", description = "Keys; requests pick at random.")
  private int keys = 20_000;

  @Option(names = "--value-bytes", description = "Length of values.")
  private int valueBytes = 100;

  @Option(names = "--secure", description = "Use TLS, and a token or a password.")
  private boolean isSecure;

  private final Map<Server, JobRounds> jobs = new HashMap<>();

  ServersCommand() {
    seconds = 5;
  }

  @Override
  Map<String, Object> checkOptions() {
    require(firstSeconds > 0 && keys > 0, "--first-seconds and --keys must be positive.");
    require(
        valueBytes >= MIN_VALUE_BYTES && valueBytes <= MAX_VALUE_BYTES,
        "--value-bytes must be %s to %s.".formatted(MIN_VALUE_BYTES, MAX_VALUE_BYTES));

    require(nodes > 0 && nodes % 2 == 1, "--nodes must be positive and odd.");
    require(nodes > 1 || !callsFollower, "--follower needs several --nodes.");
    require(
        nodes == 1 || specs.stream().allMatch(spec -> spec.kind().canFormCluster()),
        "Only Varve and etcd can have several --nodes.");
    boolean pays = workloads.contains(LoadWorkload.PAY);
    if (isSecure || pays || workloads.contains(LoadWorkload.JOBS)) {
      requireVarveOrPostgresql("--secure, pay and jobs work only with Varve and PostgreSQL.");
    }
    require(!isSecure || nodes == 1, "--secure works only with single servers.");
    require(
        !pays || !workloads.contains(LoadWorkload.TRANSFER),
        "Run pay without transfer, whose isolation level would slow down PostgreSQL's UPDATE.");
    return Map.of(
        "nodes",
        nodes,
        "follower",
        callsFollower,
        "keys",
        keys,
        "value_bytes",
        valueBytes,
        "secure",
        isSecure);
  }

  @Override
  void measure() throws Exception {
    Entries entries = new Entries(keys, valueBytes);
    credentials = isSecure ? Credentials.create(directory.next()) : null;
    interleave(
        start(
            server -> {
              if (workloads.contains(LoadWorkload.TRANSFER)) {
                server.client().makeSerializable();
              }
              server.client().preload(entries.all());
            }),
        loads(workloads, (workload, server) -> workload.callOf(server.client(), entries)));
    stopServers();
    // The starts come last, when the code of the client is warm.
    Load puts =
        new Load(
            "first-puts",
            Collections.max(threads),
            0,
            server -> LoadWorkload.PUT.callOf(server.client(), entries));
    for (int round = 0; round < starts && workloads.contains(LoadWorkload.PUT); round++) {
      for (ServerSpec varve : specs.stream().filter(each -> each.kind().isJava()).toList()) {
        results.add(puts.name(), varve.name(), measureStart(varve, puts));
      }
    }
  }

  private Round measureStart(ServerSpec varve, Load puts) throws Exception {
    try (Server server = launch(varve)) {
      Duration ready = server.awaitReady();
      double readyMib = server.tree().residentMib();
      server.connect(puts.threads());
      Round round = run(server, puts, 0, firstSeconds);
      double warmRate =
          Figure.PER_SECOND.of(
              results.of(LoadWorkload.PUT.toString(), puts.threads(), varve.name()));
      return round
          .with(Figure.READY_MS, ready.toMillis())
          .with(Figure.READY_RESIDENT_MIB, readyMib)
          .with(Figure.SHARE_OF_WARM_RATE, round.get(Figure.PER_SECOND) / warmRate);
    }
  }

  @Override
  Server launch(ServerSpec server) throws IOException {
    Server launched =
        new Server(server, nodes, directory.next(), credentials, UnaryOperator.identity());
    launched.callsFollower = callsFollower;
    return launched;
  }

  @Override
  Round run(Server server, Load load, double before, double length) throws Exception {
    DoubleSupplier ofOthers =
        () ->
            servers.stream()
                .filter(other -> !other.equals(server))
                .mapToDouble(other -> other.tree().cpuSeconds())
                .sum();
    double idleBefore = ofOthers.getAsDouble();
    Round round =
        load.name().equals(LoadWorkload.JOBS.toString())
            ? runJobs(server, load, before, length)
            : super.run(server, load, before, length);
    server.requireSameLeader();
    return nodes == 1
        ? round
        : round.with(Figure.IDLE_CORES, (ofOthers.getAsDouble() - idleBefore) / (before + length));
  }

  private Round runJobs(Server server, Load load, double before, double length) throws Exception {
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

  /** A queue may run empty, and a serializable connection may refuse a put. Both are counted. */
  @Override
  void failed(Server server, String what) throws IOException {
    if (!workloads.contains(LoadWorkload.JOBS) && !workloads.contains(LoadWorkload.TRANSFER)) {
      throw server.failure(what);
    }
    super.failed(server, what);
  }
}
