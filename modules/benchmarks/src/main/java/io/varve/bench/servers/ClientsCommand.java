package io.varve.bench.servers;

import io.varve.bench.measure.RunDirectory;
import io.varve.bench.servers.CallLoop.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code clients}: starts servers and measures them through their Java libraries. */
@Command(
    name = "clients",
    sortOptions = false,
    showDefaultValues = true,
    description = {
      "Compares VarveClient with JDBC, Lettuce and jetcd, also at transactions, in alternating"
          + " rounds.",
      "One server runs at a time; the others are suspended. Failed calls are counted."
    })
public final class ClientsCommand implements Callable<Integer> {
  private static final int WARMUP_PASSES = 12;

  @Parameters(
      arity = "1..*",
      paramLabel = "SERVER",
      converter = ServersCommand.Parser.class,
      showDefaultValue = Visibility.NEVER,
      description = {
        "NAME=COMMAND: a Varve, such as 'varve=packaging/varve serve'.",
        "postgresql, valkey, etcd: the peers.",
        "The ratios compare the first server with each other server."
      })
  private List<ServerSpec> specs = List.of();

  @Option(names = "--programs", description = "Directory of the peers' programs, if not the PATH.")
  private @Nullable Path programs;

  @Option(
      names = "--workloads",
      split = ",",
      defaultValue = "get,put,transfer",
      description = "Any of get, put and transfer.")
  private List<ClientWorkload> workloads = List.of();

  @Option(names = "--threads", split = ",", defaultValue = "1,32", description = "Calling threads.")
  private List<Integer> threads = List.of();

  @Option(names = "--rounds", description = "Rounds, of which the median is reported.")
  private int rounds = 5;

  @Option(names = "--seconds", description = "Length of a measurement.")
  private double seconds = 2;

  @Option(names = "--lead-in", description = "Seconds of load before each measurement.")
  private double leadIn = 0.5;

  @Option(names = "--warmup", description = "Seconds of warm-up for each Varve and for etcd.")
  private double warmup = 120;

  @Option(names = "--peer-warmup", description = "Seconds of warm-up for each other server.")
  private double peerWarmup = 30;

  @Option(names = "--dir", description = "Where the servers keep their data.")
  private Path parent = Path.of(System.getProperty("java.io.tmpdir"));

  @Option(names = "--help", usageHelp = true, description = "Show this.")
  private boolean help;

  @Spec private CommandSpec command;

  @Override
  public Integer call() throws IOException, InterruptedException, SQLException {
    checkOptions();
    List<ServerSpec> located =
        specs.stream().map(spec -> programs == null ? spec : spec.locatedIn(programs)).toList();
    ClientResults results = new ClientResults(System.out, located.getFirst());
    RunDirectory directory = RunDirectory.in(parent);
    List<Server> servers = new ArrayList<>();
    try {
      for (ServerSpec spec : located) {
        System.out.println(("Starting " + spec.name() + " " + spec.version()).strip());
        Server server = new Server(spec, 1, directory.next());
        servers.add(server);
        server.awaitReady();
        server.connect(Collections.max(threads));
        server.client().makeSerializable();
        server.client().preload(ClientWorkload.initialEntries());
        server.suspend();
      }
      warmUp(servers);
      for (int round = 1; round <= rounds; round++) {
        System.out.printf("%nRound %s of %s%n", round, rounds);
        measureRound(servers, results);
        Collections.rotate(servers, -1);
      }
      results.printMedians();
    } finally {
      servers.forEach(Server::close);
    }
    return 0;
  }

  private void checkOptions() {
    require(
        rounds > 0 && seconds > 0 && Collections.min(threads) > 0,
        "--rounds, --seconds and --threads must be positive.");
    require(
        specs.stream().map(ServerSpec::name).distinct().count() == specs.size(),
        "Two servers have the same name.");
  }

  private void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new ParameterException(command.commandLine(), otherwise);
    }
  }

  /**
   * Warms the servers up in turns. A server that was warmed up before the others would share the
   * processors with the compilation of this process, and would be slower in the rounds.
   */
  private void warmUp(List<Server> servers) throws IOException, InterruptedException {
    for (int pass = 1; pass <= WARMUP_PASSES; pass++) {
      System.out.printf("Warm-up %s of %s%n", pass, WARMUP_PASSES);
      for (Server server : servers) {
        double total = server.spec().kind().needsLongWarmup() ? warmup : peerWarmup;
        double each = total / (WARMUP_PASSES * workloads.size() * threads.size());
        server.resume();
        for (ClientWorkload workload : workloads) {
          for (int count : threads) {
            run(server, workload, count, each);
          }
        }
        server.suspend();
      }
      Collections.rotate(servers, -1);
    }
  }

  private void measureRound(List<Server> servers, ClientResults results)
      throws IOException, InterruptedException {
    for (ClientWorkload workload : workloads) {
      for (int count : threads) {
        for (Server server : servers) {
          server.resume();
          run(server, workload, count, leadIn);
          results.add(
              server.spec(), workload.toString(), count, run(server, workload, count, seconds));
          server.suspend();
        }
      }
    }
  }

  /** Runs a workload and prints its errors, so that errors outside a measurement appear too. */
  private static Result run(Server server, ClientWorkload workload, int threads, double seconds) {
    return workload
        .run(server.client(), threads, seconds)
        .printErrors(server.spec(), workload.toString());
  }
}
