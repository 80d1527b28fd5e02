package io.varve.bench.compare;

import io.varve.bench.measure.Benchmark;
import io.varve.bench.measure.Results;
import io.varve.bench.measure.RunDirectory;
import io.varve.bench.measure.Runner;
import io.varve.bench.stores.ContenderKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** Runs workloads on Varve and on RocksDB, and prints medians and ratios. */
@CommandLine.Command(
    name = "compare",
    description = {
      "Runs workloads on Varve and on RocksDB, in process.",
      "",
      "Each system is in a JVM of its own. They take turns, round by round, and stand still while"
          + " it is not their turn. A first round warms up and does not count. With the default of"
          + " 5 rounds of 5 s each system is measured for 25 s a workload."
    })
public final class CompareCommand extends Benchmark {

  @CommandLine.Parameters(
      paramLabel = "workload",
      description =
          "rmw-wal-off, rmw-wal-on, rmw-sync, hot, bulk-wal-off, bulk-wal-on, load, load-full,"
              + " blocks. Default: all.")
  private List<String> labels = List.of();

  @CommandLine.Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "5",
      description =
          "Seconds of a round. A bulk round fills one new store after the other for as long; a"
              + " round of a load or of blocks is one store, however long it takes.")
  private int seconds;

  @CommandLine.Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Rounds that count. Default: 5; for loads 3.")
  private @Nullable Integer rounds;

  @CommandLine.Option(
      names = "--systems",
      split = ",",
      paramLabel = "a,b",
      description = "varve, rocksdb.")
  private List<ContenderKind> systems = List.of(ContenderKind.values());

  @CommandLine.Option(
      names = "--earlier",
      paramLabel = "JAR",
      description =
          "Measure Varve in this benchmarks.jar of an earlier commit as well, as varve-earlier."
              + " modules/benchmarks/scripts/build-earlier builds one.")
  private @Nullable Path earlier;

  @CommandLine.Option(
      names = "--threads",
      split = ",",
      paramLabel = "1,2,8",
      description = "Measure rmw and hot at each of these numbers of threads, for all systems.")
  private List<Integer> threads = List.of();

  @CommandLine.Option(
      names = "--entries",
      paramLabel = "N",
      defaultValue = "" + Workload.LOAD_ENTRIES,
      description =
          "Entries of load and load-full, of 272 bytes each. For a load that is larger than the"
              + " memory, also limit the heap with --jvm-options.")
  private int entries;

  @CommandLine.Option(
      names = "--csv",
      paramLabel = "FILE",
      description = "Write one line per round here as well.")
  private @Nullable Path csv;

  @CommandLine.Option(
      names = "--jvm-options",
      split = "\\s+",
      splitSynopsisLabel = " ",
      paramLabel = "OPTIONS",
      description = "Options of the workers' JVMs.")
  private List<String> jvmOptions = List.of("-Xms2g", "-Xmx2g", "-XX:+UseCompactObjectHeaders");

  private final Results results = new Results(ContenderKind.VARVE.toString());

  /** A system at one number of threads. The entrants of a system share its worker and its store. */
  private record Entrant(
      String name, ContenderKind kind, WorkerProcess worker, Path store, int threads)
      implements Runner.Contender {}

  @Override
  public Integer call() throws Exception {
    require(
        seconds > 0
            && entries > 0
            && (rounds == null || rounds > 0)
            && threads.stream().allMatch(count -> count > 0),
        "--seconds, --entries, --rounds and --threads must be at least 1.");
    require(
        earlier == null || Files.isRegularFile(earlier),
        "--earlier: there is no file " + earlier + ".");
    List<Workload> workloads = workloads();
    jvmOptions = jvmOptions.stream().filter(option -> !option.isEmpty()).toList();
    RunDirectory directory = RunDirectory.in(parent);
    for (Workload workload : workloads) {
      measure(workload, directory);
      if (csv != null) { // after each, so that a failure in the last does not lose the others
        Files.write(csv, new byte[0]);
        results.eachRound().appendTo(csv);
      }
    }
    results.summary().print();
    return 0;
  }

  /** Read here: where a label is wrong, the parser would only say that nothing matches it. */
  private List<Workload> workloads() {
    try {
      return labels.isEmpty()
          ? List.of(Workload.values())
          : labels.stream().map(Workload::of).toList();
    } catch (IllegalArgumentException e) {
      throw refuse(e.getMessage());
    }
  }

  private void measure(Workload workload, RunDirectory directory) throws Exception {
    List<Entrant> entrants = new ArrayList<>();
    Path stores = directory.next();
    try {
      for (ContenderKind kind : systems) {
        entrants.addAll(
            start(workload, kind.toString(), kind, System.getProperty("java.class.path"), stores));
      }
      if (earlier != null) {
        entrants.addAll(
            start(workload, "varve-earlier", ContenderKind.VARVE, earlier.toString(), stores));
      }
      new Runner<>(entrants, Runner.Order.FIXED, results)
          .run(
              1,
              Objects.requireNonNullElse(rounds, workload.isLoad() ? 3 : 5),
              workload.label,
              (entrant, round) ->
                  entrant.worker.run(
                      new Task(
                          workload,
                          entrant.kind,
                          entrant.store,
                          entrant.threads,
                          seconds,
                          round < 0 ? Math.min(entries, Workload.LOAD_ENTRIES) : entries)));
    } finally {
      entrants.forEach(entrant -> entrant.worker.close());
      RunDirectory.delete(stores);
    }
  }

  private List<Entrant> start(
      Workload workload, String name, ContenderKind kind, String classPath, Path stores)
      throws IOException {
    var worker = new WorkerProcess(classPath, jvmOptions);
    return (workload.isIncrements() && !threads.isEmpty() ? threads : workload.threads(kind))
        .stream()
            .map(count -> new Entrant(name, kind, worker, stores.resolve(name), count))
            .toList();
  }
}
