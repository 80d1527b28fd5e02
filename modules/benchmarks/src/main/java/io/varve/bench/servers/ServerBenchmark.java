package io.varve.bench.servers;

import io.varve.bench.measure.Benchmark;
import io.varve.bench.measure.CallLoop;
import io.varve.bench.measure.Figure;
import io.varve.bench.measure.Programs;
import io.varve.bench.measure.Results;
import io.varve.bench.measure.Round;
import io.varve.bench.measure.RunDirectory;
import io.varve.bench.measure.Runner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command that starts servers, and measures them in turns through their Java clients. */
abstract class ServerBenchmark extends Benchmark {

  private static final int WARMUP_PASSES = 12;

  /**
   * A workload at a number of threads.
   *
   * @param rate calls per second, or 0 for as many as possible
   */
  record Load(String name, int threads, int rate, Function<Server, CallLoop.Call> calls) {}

  static final class Parser implements ITypeConverter<ServerSpec> {
    @Override
    public ServerSpec convert(String argument) {
      return ServerSpec.parse(argument);
    }
  }

  @Parameters(
      arity = "1..*",
      paramLabel = "SERVER",
      converter = Parser.class,
      showDefaultValue = Visibility.NEVER,
      description = {
        "NAME=COMMAND: a Varve, such as 'varve=packaging/varve serve'.",
        "postgresql, valkey, etcd: the peers.",
        "The ratios compare the first server with each other server."
      })
  List<ServerSpec> specs = List.of();

  @Option(names = "--programs", description = "Directory of the peers' programs, if not the PATH.")
  private @Nullable Path programs;

  @Option(names = "--threads", split = ",", description = "Calling threads.")
  List<Integer> threads = List.of(1, 32);

  @Option(names = "--rounds", description = "Rounds, of which the median is reported.")
  int rounds = 3;

  @Option(names = "--seconds", description = "Length of a measurement.")
  double seconds;

  @Option(names = "--lead-in", description = "Seconds of load before each measurement.")
  double leadIn = 0.5;

  @Option(names = "--warmup", description = "Seconds of warm-up for each Varve and for etcd.")
  double warmup = 120;

  @Option(names = "--peer-warmup", description = "Seconds of warm-up for each other server.")
  @Nullable Double peerWarmup = 30.0;

  @Option(names = "--csv", description = "New file for the medians.")
  private @Nullable Path csv;

  final List<Server> servers = new ArrayList<>();
  RunDirectory directory;
  Results results;

  /** Null unless the servers use TLS and demand a secret. */
  @Nullable Credentials credentials;

  /** Refuses bad options of its own, and returns those that the CSV file records. */
  abstract Map<String, Object> checkOptions();

  /** Starts the servers, and runs the rounds. */
  abstract void measure() throws Exception;

  @Override
  public Integer call() throws Exception {
    require(
        rounds > 0 && seconds > 0 && Collections.min(threads) > 0,
        "--rounds, --seconds and --threads must be positive.");
    require(
        specs.stream().map(ServerSpec::name).distinct().count() == specs.size(),
        "Two servers have the same name.");
    require(csv == null || !Files.exists(csv), csv + " exists. Name a new file.");
    require(
        csv == null || Files.isDirectory(csv.toAbsolutePath().getParent()),
        "The directory of " + csv + " does not exist.");
    Map<String, Object> common = new TreeMap<>(checkOptions());
    common.put("time", Instant.now().truncatedTo(ChronoUnit.MILLIS));
    common.put(
        "processor", Programs.run("sed", "-n", "/^model name/{s/.*: //p;q}", "/proc/cpuinfo"));
    common.put("cores", Runtime.getRuntime().availableProcessors());
    specs = specs.stream().map(each -> programs == null ? each : each.locatedIn(programs)).toList();
    directory = RunDirectory.in(parent);
    results = new Results(specs.getFirst().name());
    try {
      measure();
    } finally {
      stopServers();
    }
    results.summary().print();
    if (csv != null) {
      Map<Object, Map<String, String>> kinds = new HashMap<>();
      for (ServerSpec each : specs) {
        kinds.put(
            each.name(),
            new TreeMap<>(
                Map.of(
                    "kind",
                    each.kind().name().toLowerCase(Locale.ROOT),
                    "version",
                    each.version())));
      }
      results
          .summary()
          .with(row -> kinds.get(row.get("contender")))
          .with(_ -> common)
          .appendTo(csv);
    }
    return 0;
  }

  final void requireVarveOrPostgresql(String otherwise) {
    require(
        specs.stream()
            .map(ServerSpec::kind)
            .allMatch(kind -> kind == ServerKind.VARVE || kind == ServerKind.POSTGRESQL),
        otherwise);
  }

  /** Starts a server with new data, and does not wait for it. */
  Server launch(ServerSpec server) throws IOException {
    return new Server(server, 1, directory.next(), credentials, UnaryOperator.identity());
  }

  /** Starts and fills one server after the other, and returns their runner. */
  final Runner<Server> start(Runner.Turn<Server> fill) throws Exception {
    for (ServerSpec each : specs) {
      System.out.println(("Starting " + each.name() + " " + each.version()).strip());
      Server server = launch(each);
      servers.add(server);
      server.awaitReady();
      server.connect(Collections.max(threads));
      fill.take(server);
      server.endTurn();
    }
    return new Runner<>(servers, Runner.Order.ROTATING, results);
  }

  final void stopServers() {
    servers.forEach(Server::close);
    servers.clear();
  }

  /** Returns each workload at each number of threads, as fast as possible. */
  final <W> List<Load> loads(List<W> workloads, BiFunction<W, Server, CallLoop.Call> calls) {
    return workloads.stream()
        .flatMap(
            workload ->
                threads.stream()
                    .map(
                        count ->
                            new Load(
                                workload.toString(),
                                count,
                                0,
                                server -> calls.apply(workload, server))))
        .toList();
  }

  /** Returns the seconds of a server's whole warm-up. */
  final double warmupOf(Server server) {
    return server.spec().kind().needsLongWarmup() || peerWarmup == null ? warmup : peerWarmup;
  }

  /**
   * Runs rounds that each have all loads. The servers and their clients warm up in turns, because a
   * JIT compiler discards code when the load changes, and all clients share the compiler of this
   * process.
   */
  final void interleave(Runner<Server> runner, List<Load> loads) throws Exception {
    for (int pass = 1; pass <= WARMUP_PASSES; pass++) {
      System.out.printf("Warm-up %s of %s%n", pass, WARMUP_PASSES);
      runner.eachInTurn(
          server -> {
            for (Load load : loads) {
              run(server, load, 0, warmupOf(server) / (WARMUP_PASSES * loads.size()));
            }
          });
      runner.reorder();
    }
    for (Server server : servers) {
      server.awaitQuiet();
    }
    runner.run(0, rounds, loads.stream().map(this::measured).toList());
  }

  final Runner.Workload<Server> measured(Load load) {
    return new Runner.Workload<>(load.name, (server, _) -> run(server, load, leadIn, seconds));
  }

  /** Measures a load for {@code length} seconds, after {@code before} seconds of the same load. */
  Round run(Server server, Load load, double before, double length) throws Exception {
    if (before > 0) {
      call(server, load, before);
    }
    double cpuBefore = server.tree().cpuSeconds();
    CallLoop.Result calls = call(server, load, length);
    return calls
        .toRound()
        .withPooledLatencies(calls.latencies())
        .withCpu(Figure.SERVER_CPU_US, server.tree().cpuSeconds() - cpuBefore)
        .withCpu(Figure.CLIENT_CPU_US, calls.cpuSeconds())
        .with(Figure.RESIDENT_MIB, server.tree().residentMib())
        .with(Figure.ERRORS, calls.errors());
  }

  private CallLoop.Result call(Server server, Load load, double length) throws IOException {
    CallLoop.Call call = load.calls.apply(server);
    CallLoop.Result calls =
        load.rate == 0
            ? CallLoop.run(load.threads, length, call)
            : CallLoop.runAtRate(load.threads, length, load.rate, System::nanoTime, call);
    if (calls.errors() > 0) {
      failed(
          server,
          "failed %s calls of %s, the first with %s"
              .formatted(calls.errors(), load.name, calls.firstError()));
    }
    return calls;
  }

  /** Reports calls that have failed, also those outside a measurement. */
  void failed(Server server, String what) throws IOException {
    System.out.println(server.name() + " " + what);
  }
}
