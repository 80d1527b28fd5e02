package io.varve.faults;

import io.varve.faults.cluster.FaultTarget;
import io.varve.faults.cluster.Sandbox;
import io.varve.faults.histories.HistoryRun;
import io.varve.faults.histories.Verdict;
import io.varve.faults.histories.Workload;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Records histories of transactions under faults, and checks them. */
@CommandLine.Command(
    name = "histories",
    sortOptions = false,
    showDefaultValues = true,
    mixinStandardHelpOptions = true,
    description = {
      "Records transactions through the HTTP API in the history format of Jepsen, while faults"
          + " happen, and checks their order and their revisions. See"
          + " docs/internals/correctness.md."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:PASS: all histories are valid",
      "1:FAIL, or the run did not complete",
      "2:wrong arguments, or a file that is no history"
    })
final class HistoriesCommand implements Callable<Integer> {
  private enum Isolation {
    SERIALIZABLE,
    SNAPSHOT
  }

  private static final class Source {
    @Option(names = "--jar", paramLabel = "FILE", description = "Starts this jar of the service.")
    private Path jar;

    @Option(
        names = "--url",
        split = ",",
        paramLabel = "URL",
        description = "Uses the nodes of a running service, without faults. Reads VARVE_TOKEN.")
    private List<URI> urls;

    @Option(
        names = "--check",
        arity = "1..*",
        paramLabel = "FILE",
        description = "Only checks saved histories.")
    private List<Path> files;
  }

  private static final class WorkloadName implements CommandLine.ITypeConverter<Workload> {
    @Override
    public Workload convert(String label) {
      return Workload.valueOf(label.toUpperCase(Locale.ROOT).replace('-', '_'));
    }
  }

  @CommandLine.Spec private CommandLine.Model.CommandSpec spec;

  @CommandLine.ArgGroup(multiplicity = "1")
  private Source source;

  @Option(
      names = "--cluster",
      description = "Starts three nodes instead of one. Faults of network and disk need root.")
  private boolean isCluster;

  @Option(
      names = "--workloads",
      split = ",",
      paramLabel = "NAME",
      converter = WorkloadName.class,
      defaultValue = "list-append,registers,bank,ranges",
      description = "They run at the same time.")
  private List<Workload> workloads;

  @Option(
      names = "--faults",
      split = ",",
      arity = "0..1",
      paramLabel = "NAME",
      description = "Which ones, in this order; none without a name. Default: all of the target.")
  private List<String> faults;

  @Option(names = "--rounds", paramLabel = "N", description = "Faults, one after the other.")
  private int rounds = 15;

  @Option(
      names = "--transactions",
      paramLabel = "N",
      description = "Acknowledged for each workload before and after each fault.")
  private int transactions = 200;

  @Option(names = "--hold", paramLabel = "SECONDS", description = "The longest fault.")
  private int holdSeconds = 8;

  @Option(names = "--clients", paramLabel = "N", description = "Clients of each workload.")
  private int clients = 12;

  @Option(
      names = "--pace",
      paramLabel = "N",
      description = "The most transactions per second of each workload.")
  private int pace = 50;

  @Option(
      names = "--isolation",
      paramLabel = "LEVEL",
      description = "Of interactive transactions: ${COMPLETION-CANDIDATES}.")
  private Isolation isolation = Isolation.SERIALIZABLE;

  @Option(
      names = "--expect",
      paramLabel = "LEVEL",
      description = "SNAPSHOT accepts the anomalies that snapshot isolation allows.")
  private Isolation expected = Isolation.SERIALIZABLE;

  @Option(names = "--seed", paramLabel = "N", description = "Of the random choices.")
  private long seed = 1;

  @Option(
      names = "--java-options",
      split = " ",
      paramLabel = "TEXT",
      defaultValue = "-Xmx400m",
      description = "For the nodes.")
  private List<String> javaOptions;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Receives the histories, and the data and logs of the nodes.")
  private Path out = Path.of("target", "histories");

  @Override
  public Integer call() throws IOException {
    checkArguments();
    if (isCluster && source.jar != null && Sandbox.canEnter()) {
      return ClusterFaultsCommand.runInSandbox(spec);
    }
    boolean isValid = true;
    for (Path file : source.files == null ? record() : source.files) {
      Verdict verdict = verdictOf(file);
      System.out.println(file.getFileName() + ": " + verdict.summary());
      isValid &= verdict.isValid(expected == Isolation.SNAPSHOT);
    }
    System.out.println(isValid ? "PASS" : "FAIL");
    return isValid ? 0 : 1;
  }

  private void checkArguments() {
    if (rounds < 0 || transactions < 1 || holdSeconds < 1 || clients < 1 || pace < 1) {
      throw refuse("--rounds must be at least 0, and the other numbers at least 1.");
    }
    if (source.jar != null && !Files.isRegularFile(source.jar)) {
      throw refuse("There is no jar " + source.jar + ".");
    }
    if (source.urls == null) {
      return;
    }
    if (!source.urls.stream().allMatch(url -> url.toString().matches("https?://.+"))) {
      throw refuse("--url must begin with http:// or https://.");
    }
    try {
      HistoryRun.requireAccess(new FaultTarget.Running(source.urls), token());
    } catch (IllegalArgumentException e) {
      throw refuse(e.getMessage());
    }
  }

  private Verdict verdictOf(Path file) {
    try {
      return Verdict.of(file);
    } catch (IOException _) {
      throw refuse(file + " cannot be read.");
    } catch (IllegalArgumentException e) {
      throw refuse(file + " is no history. " + e.getMessage());
    }
  }

  private CommandLine.ParameterException refuse(String why) {
    return new CommandLine.ParameterException(spec.commandLine(), why);
  }

  private String token() {
    return source.urls == null ? "" : System.getenv().getOrDefault("VARVE_TOKEN", "");
  }

  private List<Path> record() throws IOException {
    try (FaultTarget target = target()) {
      List<String> possible = HistoryRun.faults(target);
      if (faults != null && !possible.containsAll(faults)) {
        throw refuse("The faults of this target are " + possible + ".");
      }
      HistoryRun.Plan plan =
          new HistoryRun.Plan(
              workloads.stream().distinct().toList(),
              faults == null ? possible : faults,
              rounds,
              transactions,
              Duration.ofSeconds(holdSeconds),
              clients,
              pace,
              isolation.name(),
              token(),
              seed);
      return HistoryRun.record(plan, target, out, System.out::println);
    }
  }

  private FaultTarget target() throws IOException {
    if (source.urls != null) {
      return new FaultTarget.Running(source.urls);
    }
    List<String> server = ClusterFaultsCommand.server(source.jar, javaOptions);
    Path nodes = Files.createTempDirectory(Files.createDirectories(out), "nodes-");
    FaultTarget target =
        isCluster ? FaultTarget.cluster(nodes, server) : FaultTarget.single(nodes, server);
    ClusterFaultsCommand.killNodesOnExit();
    return target;
  }
}
