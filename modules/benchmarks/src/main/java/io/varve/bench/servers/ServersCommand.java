package io.varve.bench.servers;

import io.varve.bench.http.LoadResult;
import io.varve.bench.http.LoadWorkload;
import io.varve.bench.measure.CsvFile;
import io.varve.bench.measure.RunDirectory;
import io.varve.bench.measure.RunEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code servers}: starts servers and measures their puts and gets in turns. */
@Command(
    name = "servers",
    sortOptions = false,
    showDefaultValues = true,
    description = {
      "Compares servers at single puts and gets over loopback, in alternating rounds.",
      "One server runs at a time; the others are suspended, or idle if they are clusters.",
      "A bad response or a change of leader ends the run."
    })
public final class ServersCommand implements Callable<Integer> {

  /** A value holds its key, and fits into one frame of HTTP/2. */
  private static final int MIN_VALUE_BYTES = 12;

  private static final int MAX_VALUE_BYTES = 16_000;

  @Parameters(
      arity = "1..*",
      paramLabel = "SERVER",
      converter = Parser.class,
      showDefaultValue = Visibility.NEVER,
      description = {
        "NAME=COMMAND: a Varve, such as 'old=java -jar varve.jar'.",
        "postgresql, valkey, etcd: their programs on the PATH."
      })
  private List<ServerSpec> specs = List.of();

  @Option(
      names = "--nodes",
      description = "Nodes of each Varve and etcd. The leader gets the load.")
  private int nodes = 1;

  @Option(
      names = "--workloads",
      split = ",",
      defaultValue = "put,get",
      description = "put, get or both.")
  private List<LoadWorkload> workloads = List.of();

  @Option(
      names = "--connections",
      split = ",",
      defaultValue = "1,32",
      description = "Connections at once.")
  private List<Integer> connections = List.of();

  @Option(names = "--rounds", description = "Rounds, of which the median is reported.")
  private int rounds = 3;

  @Option(names = "--seconds", description = "Length of a measurement.")
  private double seconds = 5;

  @Option(names = "--lead-in", description = "Seconds of load before each measurement.")
  private double leadIn = 0.5;

  @Option(names = "--warmup", description = "Seconds of load for each JVM before the rounds.")
  private double warmup = 120;

  @Option(names = "--peer-warmup", description = "Seconds of load for each other server.")
  private double peerWarmup = 4;

  @Option(names = "--starts", description = "Timed starts of each Varve, after the rounds.")
  private int starts = 3;

  @Option(names = "--first-seconds", description = "Length of the puts that follow a timed start.")
  private double firstSeconds = 10;

  @Option(names = "--keys", description = "Keys; requests pick at random.")
  private int keys = 20_000;

  @Option(names = "--value-bytes", description = "Length of values.")
  private int valueBytes = 100;

  @Option(names = "--dir", description = "Where the servers keep their data.")
  private Path parent = Path.of(System.getProperty("java.io.tmpdir"));

  @Option(names = "--csv", description = "New file for the medians.")
  private @Nullable Path csv;

  @Option(names = "--help", usageHelp = true, description = "Show this.")
  private boolean help;

  @Spec private CommandSpec command;

  private final ServerResults results = new ServerResults(System.out);

  static final class Parser implements ITypeConverter<ServerSpec> {
    @Override
    public ServerSpec convert(String argument) {
      return ServerSpec.parse(argument);
    }
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    checkOptions();
    RunEnvironment environment = RunEnvironment.current("servers", List.of());
    RunDirectory directory = RunDirectory.in(parent);
    measureWarm(directory);
    measureStarts(directory);
    results.printMedians();
    if (csv != null) {
      results.write(new CsvFile(csv), environment, nodes, keys, valueBytes);
    }
    return 0;
  }

  private void checkOptions() {
    require(csv == null || !Files.exists(csv), csv + " exists. Name a new file.");
    require(
        csv == null || Files.isDirectory(csv.toAbsolutePath().getParent()),
        "The directory of " + csv + " does not exist.");
    require(
        rounds > 0
            && seconds > 0
            && firstSeconds > 0
            && keys > 0
            && Collections.min(connections) > 0,
        "--rounds, --seconds, --first-seconds, --keys and --connections must be positive.");
    require(
        valueBytes >= MIN_VALUE_BYTES && valueBytes <= MAX_VALUE_BYTES,
        "--value-bytes must be %s to %s.".formatted(MIN_VALUE_BYTES, MAX_VALUE_BYTES));
    require(
        specs.stream().map(ServerSpec::name).distinct().count() == specs.size(),
        "Two servers have the same name.");
    require(nodes > 0 && nodes % 2 == 1, "--nodes must be positive and odd.");
    require(
        nodes == 1 || specs.stream().allMatch(spec -> spec.kind().canFormCluster()),
        "Only Varve and etcd can have several --nodes.");
    require(
        starts == 0 || workloads.contains(LoadWorkload.PUT),
        "Timed starts are compared with warm puts. Add put to --workloads, or set --starts 0.");
  }

  private void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new ParameterException(command.commandLine(), otherwise);
    }
  }

  private void measureWarm(RunDirectory directory) throws IOException, InterruptedException {
    List<Server> servers = new ArrayList<>();
    try {
      for (ServerSpec spec : specs) {
        servers.add(new Server(spec, nodes, directory.next(), keys, valueBytes));
        warmUp(servers.getLast());
      }
      for (int round = 1; round <= rounds; round++) {
        measureRound(servers, round);
        Collections.rotate(servers, -1);
      }
    } finally {
      servers.forEach(Server::close);
    }
  }

  /** Goes through all workloads twice, since a JIT compiler discards code when the load changes. */
  private void warmUp(Server server) throws IOException, InterruptedException {
    System.out.println("Starting and warming up " + server.spec().name());
    server.awaitReady();
    server.preload(Collections.max(connections));
    double total = server.spec().kind().isJava() ? warmup : peerWarmup;
    double each = total / (2 * workloads.size() * connections.size());
    for (int pass = 0; pass < 2 && each > 0; pass++) {
      for (LoadWorkload workload : workloads) {
        for (int count : connections) {
          server.run(workload, count, -pass, 0, each);
        }
      }
    }
    server.awaitQuiet();
    server.suspend();
  }

  private void measureRound(List<Server> servers, int round)
      throws IOException, InterruptedException {
    results.printHeader("Round %s of %s".formatted(round, rounds));
    double idleCores = 0;
    for (LoadWorkload workload : workloads) {
      for (int count : connections) {
        for (Server server : servers) {
          double idleBefore = cpuSecondsOfOthers(servers, server);
          server.resume();
          results.add(server.spec(), workload, server.run(workload, count, round, leadIn, seconds));
          server.suspend();
          double idleSeconds = cpuSecondsOfOthers(servers, server) - idleBefore;
          idleCores = Math.max(idleCores, idleSeconds / (leadIn + seconds));
        }
      }
    }
    if (nodes > 1) {
      results.printIdleUse(idleCores);
    }
  }

  private static double cpuSecondsOfOthers(List<Server> servers, Server measured) {
    return servers.stream()
        .filter(server -> !server.equals(measured))
        .mapToDouble(server -> server.tree().cpuSeconds())
        .sum();
  }

  /** Comes last, when the generator is warm. */
  private void measureStarts(RunDirectory directory) throws IOException, InterruptedException {
    List<ServerSpec> varves = specs.stream().filter(s -> s.kind() == ServerKind.VARVE).toList();
    for (int round = 1; round <= starts && !varves.isEmpty(); round++) {
      results.printHeader("Start %s of %s".formatted(round, starts));
      for (ServerSpec spec : varves) {
        try (Server server = new Server(spec, nodes, directory.next(), keys, valueBytes)) {
          Duration ready = server.awaitReady();
          Long readyBytes = server.tree().residentBytes();
          LoadResult puts =
              server.run(LoadWorkload.PUT, Collections.max(connections), round, 0, firstSeconds);
          results.addStart(spec, ready, readyBytes, puts);
        }
      }
    }
  }
}
