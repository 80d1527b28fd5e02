package io.varve.bench.compare;

import io.varve.bench.measure.MachineInfo;
import io.varve.bench.measure.ProcessSuspender;
import io.varve.bench.measure.RunDirectory;
import io.varve.bench.measure.RunOptions;
import io.varve.bench.stores.ContenderKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** Runs workloads on Varve and on RocksDB, and prints medians and ratios. */
@CommandLine.Command(
    name = "compare",
    sortOptions = false,
    description = {
      "Runs workloads on Varve and on RocksDB, in process.",
      "",
      "Each system is in a JVM of its own. They take turns, round by round, and stand still while"
          + " it is not their turn. A first round warms up and does not count. With the default of"
          + " 5 rounds of 5 s each system is measured for 25 s a workload."
    })
public final class CompareCommand implements Callable<Integer> {
  @CommandLine.Mixin private RunOptions options;

  @CommandLine.Parameters(
      paramLabel = "workload",
      description =
          "rmw-wal-off, rmw-wal-on, rmw-sync, hot, bulk-wal-off, bulk-wal-on, load, durability."
              + " Default: all.")
  private List<String> labels = List.of();

  @CommandLine.Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "5",
      description =
          "Seconds of a round. Default: ${DEFAULT-VALUE}. A bulk round fills one new store after"
              + " the other for as long; a round of load is one store, however long it takes.")
  private int seconds;

  @CommandLine.Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Rounds that count. Default: 5; for load 3.")
  private @Nullable Integer rounds;

  @CommandLine.Option(
      names = "--systems",
      split = ",",
      paramLabel = "a,b",
      description = "varve, optimistic (RocksDB). Default: both.")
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
      description = "Entries of load. Default: ${DEFAULT-VALUE}.")
  private int entries;

  @CommandLine.Option(
      names = "--csv",
      paramLabel = "FILE",
      description = "Write one line per round here as well.")
  private @Nullable Path csv;

  private final ProcessSuspender suspender = ProcessSuspender.takingTurns();
  private final List<Comparison> comparisons = new ArrayList<>();
  private final List<DurabilityCheck.Result> checks = new ArrayList<>();

  @Override
  public Integer call() throws Exception {
    validate();
    options.requireWritableReport();
    RunOptions.requireWritable(csv);
    RunDirectory directory = options.runDirectory();
    MachineInfo machine = MachineInfo.describe(directory);
    String started = RunOptions.now();
    for (Workload workload : workloads()) {
      run(workload, directory);
      // After each, so that a failure in the last does not take the others with it.
      write(started, machine);
    }
    return checks.stream().allMatch(DurabilityCheck.Result::passed) ? 0 : 1;
  }

  /** Read here: where a label is wrong, the parser would only say that nothing matches it. */
  private List<Workload> workloads() {
    if (labels.isEmpty()) {
      return List.of(Workload.values());
    }
    try {
      return labels.stream().map(Workload::of).toList();
    } catch (IllegalArgumentException e) {
      throw options.refuse(e.getMessage());
    }
  }

  private void validate() {
    var _ = workloads();
    options.requirePositive("--seconds", seconds);
    options.requirePositive("--entries", entries);
    if (rounds != null) {
      options.requirePositive("--rounds", rounds);
    }
    for (int count : threads) {
      options.requirePositive("--threads", count);
    }
    if (earlier != null && !Files.isRegularFile(earlier)) {
      throw options.refuse("--earlier: there is no file " + earlier + ".");
    }
  }

  private void run(Workload workload, RunDirectory directory)
      throws IOException, InterruptedException {
    List<ContenderBuild> competitors = competitors();
    if (workload == Workload.DURABILITY) {
      checkDurability(competitors, directory);
      return;
    }
    int counted = rounds == null ? workload.defaultRounds() : rounds;
    var plan =
        new WorkloadRun.Plan(competitors, counted, seconds, threads, entries, options.jvmOptions());
    Comparison comparison = WorkloadRun.run(workload, plan, directory, suspender);
    comparisons.add(comparison);
    new CompareTable(System.out).print(comparison);
  }

  private List<ContenderBuild> competitors() {
    return Stream.concat(
            systems.stream().map(ContenderBuild::ofThisBuild),
            Stream.ofNullable(earlier).map(ContenderBuild::earlier))
        .toList();
  }

  private void checkDurability(List<ContenderBuild> competitors, RunDirectory directory)
      throws IOException, InterruptedException {
    System.out.printf("%n%s (killed in the middle of its work)%n", Workload.DURABILITY.label);
    for (ContenderBuild system : competitors) {
      int count = Workload.DURABILITY.threads(system.kind()).getFirst();
      DurabilityCheck.Result result =
          DurabilityCheck.run(system, count, options.jvmOptions(), directory);
      checks.add(result);
      System.out.println("  " + result);
    }
  }

  private void write(String started, MachineInfo machine) throws IOException {
    options.write(
        new CompareReport(
            started,
            options.commandLine(),
            machine,
            options.jvmOptions(),
            suspender.works(),
            comparisons,
            checks));
    if (csv != null) {
      CompareCsv.write(csv, comparisons);
    }
  }
}
