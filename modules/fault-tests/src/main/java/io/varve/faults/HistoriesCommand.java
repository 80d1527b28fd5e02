package io.varve.faults;

import io.varve.faults.cluster.Api;
import io.varve.faults.cluster.Cluster;
import io.varve.faults.cluster.ClusterSetup;
import io.varve.faults.cluster.Fault;
import io.varve.faults.cluster.Sandbox;
import io.varve.faults.histories.HistoryRun;
import io.varve.faults.histories.Verdict;
import io.varve.faults.histories.Workload;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Records histories of transactions under faults, and checks them. */
@CommandLine.Command(
    name = "histories",
    description = {
      "Records transactions through the HTTP API in the history format of Jepsen, while faults"
          + " happen, and checks their order and their revisions. See"
          + " docs/internals/correctness.md."
    },
    exitCodeList = {
      "0:PASS: all histories are valid",
      "1:FAIL, or the run did not complete",
      "2:wrong arguments, or a file that is no history"
    })
final class HistoriesCommand extends FaultCommand {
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
      defaultValue = "list-append,registers,bank,ranges",
      description = "They run at the same time.")
  private List<Workload> workloads;

  @Option(
      names = "--faults",
      split = ",",
      arity = "0..1",
      paramLabel = "NAME",
      description = "Which ones, in this order; none without a name. Default: all of the target.")
  private List<Fault> faults;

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

  HistoriesCommand() {
    super("histories");
    javaOptions = List.of("-Xmx400m");
  }

  @Override
  public Integer call() throws IOException {
    require(
        rounds >= 0 && transactions > 0 && holdSeconds > 0 && clients > 0 && pace > 0,
        "--rounds must be at least 0, and the other numbers at least 1.");
    if (isCluster && source.jar != null && Sandbox.canEnter()) {
      return runInSandbox();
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

  private Verdict verdictOf(Path file) {
    try {
      return Verdict.of(file);
    } catch (IOException _) {
      throw refuse(file + " cannot be read.");
    } catch (IllegalArgumentException e) {
      throw refuse(file + " is no history. " + e.getMessage());
    }
  }

  private List<Path> record() throws IOException {
    var plan =
        new HistoryRun.Plan(
            workloads.stream().distinct().toList(),
            transactions,
            clients,
            pace,
            isolation.name(),
            seed);
    if (source.urls != null) {
      require(faults == null || faults.isEmpty(), "A running service gets no --faults.");
      try (HistoryRun run = new HistoryRun(plan, runningNodes(), out)) {
        return run.record(rounds);
      }
    }
    List<Fault> chosen = choose(faults, HistoryRun.faults(isCluster));
    ClusterSetup setup = ClusterSetup.varve(java("-jar", existing(source.jar)), isCluster ? 3 : 1);
    try (Cluster cluster = new Cluster(beginRun(), setup, chosen);
        HistoryRun run = new HistoryRun(plan, cluster.apis(), out)) {
      cluster.start();
      return chosen.isEmpty()
          ? run.record(rounds)
          : run.record(
              cluster, chosen, rounds, Duration.ofSeconds(holdSeconds), FaultCommand::print);
    }
  }

  /** Returns the nodes of {@code --url}, if the token may read from the first node. */
  private List<Api> runningNodes() {
    require(
        source.urls.stream().allMatch(url -> url.toString().matches("https?://.+")),
        "--url must begin with http:// or https://.");
    HttpClient http = Api.newClient(null);
    String token = System.getenv().getOrDefault("VARVE_TOKEN", "");
    List<Api> nodes = source.urls.stream().map(url -> new Api(http, url, token)).toList();
    try {
      nodes.getFirst().withTimeout(Duration.ofMinutes(1)).get("/v1/kv/histories/none");
    } catch (Api.Failure e) {
      throw refuse(
          "The service at " + source.urls.getFirst() + " cannot be used: " + e.getMessage());
    }
    return nodes;
  }
}
