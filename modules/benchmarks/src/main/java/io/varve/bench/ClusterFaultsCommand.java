package io.varve.bench;

import io.varve.bench.faults.FaultReport;
import io.varve.bench.faults.FaultRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;

/** Lets faults happen to a group of three nodes. */
@CommandLine.Command(
    name = "cluster-faults",
    sortOptions = false,
    description = {
      "Kills, stops and cuts off the nodes of a group of three, while clients write and know every"
          + " right answer.",
      "",
      "The nodes are processes on this machine. A run ends with cluster-faults.md."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {"0:PASS: nothing acknowledged was lost, and no read was stale", "1:FAIL"})
final class ClusterFaultsCommand implements Callable<Integer> {
  @CommandLine.Option(
      names = "--rounds",
      defaultValue = "200",
      paramLabel = "N",
      description = "Faults, one after the other. Default: ${DEFAULT-VALUE}.")
  private int rounds;

  @CommandLine.Option(
      names = "--minutes",
      defaultValue = "1440",
      paramLabel = "N",
      description = "Begins no round after so long. Default: ${DEFAULT-VALUE}.")
  private int minutes;

  @CommandLine.Option(
      names = "--faults",
      split = ",",
      paramLabel = "NAME",
      completionCandidates = Faults.class,
      description = "Which ones, in this order. Default: all of ${COMPLETION-CANDIDATES}.")
  private List<String> faults = FaultRun.faults();

  private static final class Faults implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return FaultRun.faults().iterator();
    }
  }

  @CommandLine.Option(
      names = "--clients",
      defaultValue = "3",
      paramLabel = "N",
      description = "Clients of each of four kinds. Default: ${DEFAULT-VALUE}.")
  private int clients;

  @CommandLine.Option(
      names = "--seed",
      defaultValue = "1",
      paramLabel = "N",
      description = "What happens when. Default: ${DEFAULT-VALUE}.")
  private long seed;

  @CommandLine.Option(
      names = "--jar",
      required = true,
      paramLabel = "FILE",
      description = "The jar of the service, for instance target/varve-0.2.0.jar.")
  private Path jar;

  @CommandLine.Option(
      names = "--java-options",
      defaultValue = "-Xmx400m",
      split = " ",
      paramLabel = "TEXT",
      description = "For the nodes. Default: ${DEFAULT-VALUE}.")
  private List<String> javaOptions;

  @CommandLine.Option(
      names = "--out",
      defaultValue = "cluster-faults.md",
      paramLabel = "FILE",
      description = "Where the report goes. Default: ${DEFAULT-VALUE}.")
  private Path out;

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

  @Override
  public Integer call() throws IOException {
    Path directory = Files.createTempDirectory("varve-cluster-faults");
    FaultReport report =
        new FaultRun(
                directory,
                server(jar, javaOptions),
                faults,
                rounds,
                Duration.ofMinutes(minutes),
                clients,
                seed,
                System.out::println)
            .run();
    String command = "benchmarks.jar cluster-faults --rounds " + rounds + " --seed " + seed;
    Files.writeString(out, report.toMarkdown(command));
    System.out.println(report.toMarkdown(command));
    System.out.println("The data of the nodes is in " + directory + ".");
    return report.wrong().isEmpty() ? 0 : 1;
  }
}
