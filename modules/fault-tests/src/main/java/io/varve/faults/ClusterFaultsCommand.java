package io.varve.faults;

import io.varve.faults.cluster.Cluster;
import io.varve.faults.cluster.ClusterSetup;
import io.varve.faults.cluster.EtcdWorkload;
import io.varve.faults.cluster.Fault;
import io.varve.faults.cluster.FaultReport;
import io.varve.faults.cluster.FaultRun;
import io.varve.faults.cluster.Sandbox;
import io.varve.faults.cluster.Workload;
import io.varve.faults.histories.ClusterWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Injects faults into a cluster, checks its responses, and measures its availability. */
@CommandLine.Command(
    name = "cluster-faults",
    description = {
      "Injects faults into a cluster on this machine, while clients check every response and"
          + " measure the availability. See modules/fault-tests/README.md.",
      "",
      "As root on Linux it runs in namespaces of its own. Otherwise it has no faults of network and"
          + " disk."
    },
    exitCodeList = {
      "0:PASS: nothing was lost, stale or doubled, and the sound nodes accepted writes",
      "1:FAIL",
      "2:wrong arguments"
    })
final class ClusterFaultsCommand extends FaultCommand {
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
      return Fault.ofCluster().stream().map(Fault::toString).iterator();
    }
  }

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
  private List<Fault> faults;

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

  ClusterFaultsCommand() {
    super("cluster-faults");
  }

  @Override
  public Integer call() throws IOException {
    ClusterSetup setup = setup();
    if (Sandbox.canEnter()) {
      return runInSandbox();
    }
    FaultRun.Plan plan = plan();
    Path directory = beginRun();
    FaultReport report;
    try (Cluster cluster = new Cluster(directory, setup, plan.faults())) {
      cluster.start();
      try (Workload work = startClients(cluster, directory)) {
        report = new FaultRun(plan, cluster, work, FaultCommand::print).run();
      }
    }
    String page = report.toMarkdown("fault-tests.jar " + String.join(" ", arguments()));
    Files.writeString(directory.resolve("report.md"), page);
    System.out.print("\n" + page);
    return report.isPass() ? 0 : 1;
  }

  private Workload startClients(Cluster cluster, Path directory) throws IOException {
    if (usesEtcdApi) {
      return new EtcdWorkload(cluster, pace, new SplittableRandom(seed));
    }
    return server.etcd == null ? new ClusterWorkload(cluster.apis(), pace, seed, directory) : null;
  }

  private ClusterSetup setup() {
    require(nodes == 3 || nodes == 5, "--nodes must be 3 or 5.");
    boolean isEtcd = server.etcd != null;
    require(!isEtcd || !usesTls, "--tls cannot be combined with --etcd.");
    List<String> command =
        isEtcd ? List.of(existing(server.etcd)) : java("-jar", existing(server.jar));
    return new ClusterSetup(command, isEtcd, nodes, usesTls, usesEtcdApi);
  }

  private FaultRun.Plan plan() {
    List<Fault> chosen =
        choose(
            faults,
            Fault.available().stream()
                .filter(fault -> server.etcd == null || usesEtcdApi || !fault.isQuiet())
                .toList());
    int count = rounds == null ? chosen.size() : rounds;
    require(
        count > 0 && holdSeconds > 0 && giveUpSeconds > 0 && pace > 0,
        "--rounds, --hold, --give-up and --pace must be at least 1.");
    return FaultRun.Plan.shuffled(
        chosen, count, Duration.ofSeconds(holdSeconds), Duration.ofSeconds(giveUpSeconds), seed);
  }
}
