package io.varve.bench.servers;

import io.varve.bench.measure.CsvFile;
import io.varve.bench.measure.RunDirectory;
import io.varve.bench.measure.RunEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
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
      "Each server is called through its Java client: VarveClient, JDBC, Lettuce or jetcd.",
      "One server runs at a time; the others are suspended, or idle if they are clusters.",
      "A bad response or a change of leader ends the run."
    })
public final class ServersCommand implements Callable<Integer> {
  /** A value holds its key. */
  private static final int MIN_VALUE_BYTES = Entries.KEY_BYTES;

  /** A batch of the preload must fit into one request. */
  private static final int MAX_VALUE_BYTES = 16_000;

  private static final int WARMUP_PASSES = 12;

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

  @Option(names = "--threads", split = ",", defaultValue = "1,32", description = "Calling threads.")
  private List<Integer> threads = List.of();

  @Option(names = "--rounds", description = "Rounds, of which the median is reported.")
  private int rounds = 3;

  @Option(names = "--seconds", description = "Length of a measurement.")
  private double seconds = 5;

  @Option(names = "--lead-in", description = "Seconds of load before each measurement.")
  private double leadIn = 0.5;

  @Option(names = "--warmup", description = "Seconds of warm-up for each Varve and for etcd.")
  private double warmup = 120;

  @Option(names = "--peer-warmup", description = "Seconds of warm-up for each other server.")
  private double peerWarmup = 30;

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
  public Integer call() throws IOException, InterruptedException, SQLException {
    checkOptions();
    RunEnvironment environment = RunEnvironment.current("servers", List.of());
    RunDirectory directory = RunDirectory.in(parent);
    Entries entries = new Entries(keys, valueBytes);
    measureWarm(directory, entries);
    measureStarts(directory, entries);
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
        rounds > 0 && seconds > 0 && firstSeconds > 0 && keys > 0 && Collections.min(threads) > 0,
        "--rounds, --seconds, --first-seconds, --keys and --threads must be positive.");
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

  private void measureWarm(RunDirectory directory, Entries entries)
      throws IOException, InterruptedException, SQLException {
    List<Server> servers = new ArrayList<>();
    try {
      for (ServerSpec spec : specs) {
        System.out.println(("Starting " + spec.name() + " " + spec.version()).strip());
        Server server = new Server(spec, nodes, directory.next());
        servers.add(server);
        server.awaitReady();
        server.connect(Collections.max(threads));
        server.client().preload(entries.all());
        server.suspend();
      }
      warmUp(servers, entries);
      for (int round = 1; round <= rounds; round++) {
        measureRound(servers, entries, round);
        Collections.rotate(servers, -1);
      }
    } finally {
      servers.forEach(Server::close);
    }
  }

  /**
   * Warms the servers and their clients up in turns, because a JIT compiler discards code when the
   * load changes, and all clients share the compiler of this process.
   */
  private void warmUp(List<Server> servers, Entries entries)
      throws IOException, InterruptedException {
    for (int pass = 1; pass <= WARMUP_PASSES; pass++) {
      System.out.printf("Warm-up %s of %s%n", pass, WARMUP_PASSES);
      for (Server server : servers) {
        double total = server.spec().kind().needsLongWarmup() ? warmup : peerWarmup;
        double each = total / (WARMUP_PASSES * workloads.size() * threads.size());
        server.resume();
        for (LoadWorkload workload : workloads) {
          for (int count : threads) {
            server.run(workload, entries, count, 0, each);
          }
        }
        server.suspend();
      }
    }
    for (Server server : servers) {
      server.awaitQuiet();
    }
  }

  private void measureRound(List<Server> servers, Entries entries, int round)
      throws IOException, InterruptedException {
    results.printHeader("Round %s of %s".formatted(round, rounds));
    double idleCores = 0;
    for (LoadWorkload workload : workloads) {
      for (int count : threads) {
        for (Server server : servers) {
          double idleBefore = cpuSecondsOfOthers(servers, server);
          server.resume();
          results.add(
              server.spec(), workload, server.run(workload, entries, count, leadIn, seconds));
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

  /** Comes last, when the code of the client is warm. */
  private void measureStarts(RunDirectory directory, Entries entries)
      throws IOException, InterruptedException, SQLException {
    List<ServerSpec> varves = specs.stream().filter(s -> s.kind() == ServerKind.VARVE).toList();
    for (int round = 1; round <= starts && !varves.isEmpty(); round++) {
      results.printHeader("Start %s of %s".formatted(round, starts));
      for (ServerSpec spec : varves) {
        try (Server server = new Server(spec, nodes, directory.next())) {
          Duration ready = server.awaitReady();
          Long readyBytes = server.tree().residentBytes();
          server.connect(Collections.max(threads));
          LoadResult puts =
              server.run(LoadWorkload.PUT, entries, Collections.max(threads), 0, firstSeconds);
          results.addStart(spec, ready, readyBytes, puts);
        }
      }
    }
  }
}
