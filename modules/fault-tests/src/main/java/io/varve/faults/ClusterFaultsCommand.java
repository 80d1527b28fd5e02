package io.varve.faults;

import io.varve.faults.cluster.ClusterSetup;
import io.varve.faults.cluster.ClusterSetup.Product;
import io.varve.faults.cluster.Fault;
import io.varve.faults.cluster.FaultReport;
import io.varve.faults.cluster.FaultRun;
import io.varve.faults.cluster.Sandbox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** Injects faults into a cluster, checks its responses, and measures its availability. */
@CommandLine.Command(
    name = "cluster-faults",
    sortOptions = false,
    showDefaultValues = true,
    mixinStandardHelpOptions = true,
    description = {
      "Injects faults into a cluster on this machine, while clients check every response and"
          + " measure the availability. See modules/fault-tests/README.md.",
      "",
      "As root on Linux it runs in namespaces of its own. Otherwise it has no faults of network and"
          + " disk."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:PASS: nothing was lost, stale or doubled, and the sound nodes accepted writes",
      "1:FAIL",
      "2:wrong arguments"
    })
final class ClusterFaultsCommand implements Callable<Integer> {
  private static final class Server {
    @Option(names = "--jar", paramLabel = "FILE", description = "The jar of the service.")
    private Path jar;

    @Option(
        names = "--etcd",
        paramLabel = "FILE",
        description = "Measures the availability of this etcd program instead.")
    private Path etcd;
  }

  private static final class Labels implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Stream.of(Fault.values()).map(Fault::label).iterator();
    }
  }

  @CommandLine.Spec private CommandSpec spec;

  @CommandLine.ArgGroup(multiplicity = "1")
  private Server server;

  @Option(names = "--nodes", paramLabel = "N", description = "3 or 5.")
  private int nodes = 3;

  @Option(names = "--tls", description = "Encrypts HTTP and the connections between the nodes.")
  private boolean usesTls;

  @Option(
      names = "--etcd-api",
      description = "The clients use etcd's gRPC API, and check its calls, watches and leases.")
  private boolean usesEtcdApi;

  @Option(
      names = "--faults",
      split = ",",
      paramLabel = "NAME",
      completionCandidates = Labels.class,
      description = "Which ones, in random order. Default: all of ${COMPLETION-CANDIDATES}.")
  private List<String> labels;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Faults, one after the other. Default: each one once.")
  private Integer rounds;

  @Option(names = "--hold", paramLabel = "SECONDS", description = "How long a fault lasts.")
  private int holdSeconds = 4;

  @Option(
      names = "--give-up",
      paramLabel = "SECONDS",
      description = "How much longer it lasts if the sound nodes accept no writes; then it fails.")
  private int giveUpSeconds = 60;

  @Option(
      names = "--pace",
      paramLabel = "N",
      description = "The most operations per second of all checking clients together.")
  private int pace = 50;

  @Option(names = "--seed", paramLabel = "N", description = "Of the random choices.")
  private long seed = 1;

  @Option(
      names = "--java-options",
      split = " ",
      paramLabel = "TEXT",
      defaultValue = "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1",
      description = "For the nodes.")
  private List<String> javaOptions;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Receives a new directory with the report and the logs of the nodes.")
  private Path out = Path.of("target", "cluster-faults");

  /** Returns the command that starts the service from its jar, without settings. */
  static List<String> server(Path jar, List<String> javaOptions) {
    List<String> server = new ArrayList<>();
    server.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    server.add("--enable-native-access=ALL-UNNAMED");
    server.add("--sun-misc-unsafe-memory-access=allow");
    server.addAll(javaOptions);
    server.add("-jar");
    server.add(jar.toAbsolutePath().toString());
    return server;
  }

  /** Runs the current command line again in a sandbox, and returns its exit code. */
  static int runInSandbox(CommandSpec spec) throws IOException {
    return Sandbox.run(FaultTestsMain.class, arguments(spec));
  }

  /** Makes sure that an interrupted run leaves no nodes behind, least of all paused ones. */
  static void killNodesOnExit() {
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
  }

  private static List<String> arguments(CommandSpec spec) {
    return spec.root().commandLine().getParseResult().originalArgs();
  }

  @Override
  public Integer call() throws IOException {
    ClusterSetup setup = setup();
    if (Sandbox.canEnter()) {
      return runInSandbox(spec);
    }
    FaultRun.Plan plan = plan();
    Path directory = Files.createTempDirectory(Files.createDirectories(out), "run-");
    print("The report and the logs of the nodes go to " + directory + ".");
    killNodesOnExit();
    FaultReport report = FaultRun.run(plan, setup, directory, ClusterFaultsCommand::print);
    String page = report.toMarkdown("fault-tests.jar " + String.join(" ", arguments(spec)));
    Files.writeString(directory.resolve("report.md"), page);
    System.out.print("\n" + page);
    return report.isPass() ? 0 : 1;
  }

  /** Prints a line with the time, by which it can be found in the logs of the nodes. */
  static void print(String line) {
    System.out.printf("%tT %s%n", LocalTime.now(), line);
  }

  private ClusterSetup setup() {
    Path program = server.jar == null ? server.etcd : server.jar;
    require(Files.isRegularFile(program), "There is no file " + program + ".");
    require(nodes == 3 || nodes == 5, "--nodes must be 3 or 5.");
    require(server.etcd == null || !usesTls, "--tls cannot be combined with --etcd.");
    return server.etcd == null
        ? new ClusterSetup(Product.VARVE, server(program, javaOptions), nodes, usesTls, usesEtcdApi)
        : new ClusterSetup(
            Product.ETCD, List.of(program.toAbsolutePath().toString()), nodes, false, usesEtcdApi);
  }

  private FaultRun.Plan plan() {
    List<String> possible =
        Fault.available().stream()
            .filter(fault -> server.etcd == null || usesEtcdApi || !fault.isQuiet())
            .map(Fault::label)
            .toList();
    List<String> chosen = labels == null ? possible : labels;
    require(
        possible.containsAll(chosen),
        "This run can have the faults " + possible + ". Those of network and disk need root.");
    int count = rounds == null ? chosen.size() : rounds;
    require(
        count > 0 && holdSeconds > 0 && giveUpSeconds > 0 && pace > 0,
        "--rounds, --hold, --give-up and --pace must be at least 1.");
    return new FaultRun.Plan(
        chosen.stream().map(Fault::of).toList(),
        count,
        Duration.ofSeconds(holdSeconds),
        Duration.ofSeconds(giveUpSeconds),
        pace,
        seed);
  }

  private void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new CommandLine.ParameterException(spec.commandLine(), otherwise);
    }
  }
}
