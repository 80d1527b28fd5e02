package io.varve.bench.servers;

import io.varve.bench.measure.RunDirectory;
import io.varve.bench.servers.CallLoop.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code ycsb}: starts servers, fills them, and measures YCSB's core workloads. */
@Command(
    name = "ycsb",
    sortOptions = false,
    showDefaultValues = true,
    description = {
      "Compares the rates and latencies of Varve and PostgreSQL under YCSB, in alternating rounds.",
      "One server runs at a time. The exit code is 1 if a measured call has failed."
    })
public final class YcsbCommand implements Callable<Integer> {
  @Parameters(
      arity = "1..*",
      paramLabel = "SERVER",
      converter = ServersCommand.Parser.class,
      showDefaultValue = Visibility.NEVER,
      description = {
        "NAME=COMMAND: a Varve, such as 'varve=packaging/varve serve'.",
        "postgresql: the peer.",
        "The ratios compare the first server with each other server."
      })
  private List<ServerSpec> specs = List.of();

  @Option(names = "--programs", description = "Directory of the peer's programs, if not the PATH.")
  private @Nullable Path programs;

  @Option(
      names = "--workloads",
      split = ",",
      defaultValue = "A,B,C,F,E",
      description = "Any of A, B, C, E and F.")
  private List<YcsbWorkload> workloads = List.of();

  @Option(names = "--rate", description = "Calls per second of the fixed-rate rounds; 0 for none.")
  private int rate = 2000;

  @Option(names = "--rate-workload", description = "The workload of the fixed-rate rounds.")
  private YcsbWorkload rateWorkload = YcsbWorkload.A;

  @Option(names = "--records", description = "Records of 1,000 bytes.")
  private int records = 2_000_000;

  @Option(names = "--memory", description = "MiB of memory for which each server is configured.")
  private int memory = 768;

  @Option(
      names = "--cgroup",
      description =
          "A cgroup below which each server, with its page cache, is limited to --memory.")
  private @Nullable Path cgroup;

  @Option(names = "--threads", description = "Calling threads.")
  private int threads = 32;

  @Option(names = "--rounds", description = "Rounds of each workload.")
  private int rounds = 3;

  @Option(names = "--seconds", description = "Length of a measurement.")
  private double seconds = 90;

  @Option(names = "--lead-in", description = "Seconds of load before each measurement.")
  private double leadIn = 2;

  @Option(names = "--warmup", description = "Seconds of warm-up for each server.")
  private double warmup = 80;

  @Option(names = "--dir", description = "Where the servers keep their data.")
  private Path parent = Path.of(System.getProperty("java.io.tmpdir"));

  @Option(names = "--help", usageHelp = true, description = "Show this.")
  private boolean help;

  @Spec private CommandSpec command;

  private final List<Server> servers = new ArrayList<>();
  private final Map<Server, YcsbDriver> drivers = new HashMap<>();

  @Override
  public Integer call() throws IOException, InterruptedException, SQLException {
    checkOptions();
    RunDirectory directory = RunDirectory.in(parent);
    try (MemoryLimits limits = new MemoryLimits(memory, cgroup)) {
      try {
        for (ServerSpec spec : specs) {
          start(programs == null ? spec : spec.locatedIn(programs), directory.next(), limits);
        }
        warmUp();
        return measureAll();
      } finally {
        servers.forEach(Server::close);
      }
    }
  }

  private void checkOptions() {
    require(
        records > 0 && memory > 0 && threads > 0 && rounds > 0 && seconds > 0,
        "--records, --memory, --threads, --rounds and --seconds must be positive.");
    require(rate >= 0, "--rate must not be negative.");
    require(
        specs.stream()
            .map(ServerSpec::kind)
            .allMatch(kind -> kind == ServerKind.VARVE || kind == ServerKind.POSTGRESQL),
        "YCSB runs only on Varve and PostgreSQL.");
    require(
        specs.stream().map(ServerSpec::name).distinct().count() == specs.size(),
        "Two servers have the same name.");
  }

  private void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new ParameterException(command.commandLine(), otherwise);
    }
  }

  private void start(ServerSpec spec, Path directory, MemoryLimits limits)
      throws IOException, InterruptedException, SQLException {
    System.out.println(("Starting and loading " + spec.name() + " " + spec.version()).strip());
    Server server = new Server(spec, 1, directory, limits.customizerFor(spec.kind()));
    servers.add(server);
    server.awaitReady();
    server.connect(threads);
    YcsbDriver driver = new YcsbDriver((OrderedStoreClient) server.client(), records);
    drivers.put(server, driver);
    driver.load();
    endTurn(server);
  }

  private void warmUp() throws IOException, InterruptedException {
    for (YcsbWorkload workload : workloads) {
      System.out.println("Warm-up with " + workload);
      for (Server server : servers) {
        server.resume();
        run(server, workload, 0, warmup / workloads.size());
        endTurn(server);
      }
    }
  }

  private int measureAll() throws IOException, InterruptedException {
    ClientResults results = new ClientResults(System.out, servers.getFirst().spec());
    for (YcsbWorkload workload : workloads) {
      measure(workload, 0, results);
    }
    if (rate > 0) {
      measure(rateWorkload, rate, results);
    }
    results.printMedians();
    results.printLatencies();
    return results.hasErrors() ? 1 : 0;
  }

  /** Runs the rounds of a workload in a row, so that the workload pays for its own compactions. */
  private void measure(YcsbWorkload workload, int fixedRate, ClientResults results)
      throws IOException, InterruptedException {
    String name = fixedRate == 0 ? workload.name() : workload + " at " + fixedRate + "/s";
    for (int round = 0; round < rounds; round++) {
      for (Server server : servers) {
        server.resume();
        run(server, workload, fixedRate, leadIn);
        results.add(server.spec(), name, threads, run(server, workload, fixedRate, seconds));
        endTurn(server);
      }
      Collections.rotate(servers, -1);
    }
  }

  /** Runs a workload at {@code fixedRate}, or as fast as possible if that rate is 0. */
  private Result run(Server server, YcsbWorkload workload, int fixedRate, double forSeconds) {
    CallLoop.Call call = drivers.get(server).callOf(workload);
    Result result =
        fixedRate == 0
            ? CallLoop.run(threads, forSeconds, call)
            : CallLoop.runAtRate(threads, forSeconds, fixedRate, System::nanoTime, call);
    return result.printErrors(server.spec(), workload.name());
  }

  /** Suspends a server and writes its dirty pages, which would otherwise slow the next server. */
  private void endTurn(Server server) throws IOException, InterruptedException {
    server.suspend();
    if (new ProcessBuilder("sync", "-f", parent.toString()).inheritIO().start().waitFor() != 0) {
      throw new IOException("Cannot sync the file system of " + parent + ".");
    }
  }
}
