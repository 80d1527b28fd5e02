package io.varve.bench;

import io.varve.bench.backup.BackupCommand;
import io.varve.bench.compare.CompareCommand;
import io.varve.bench.etcd.EtcdCommand;
import io.varve.bench.evm.EvmCommand;
import io.varve.bench.http.HttpLoad;
import io.varve.bench.mixed.MixedCommand;
import io.varve.bench.retention.RetentionCommand;
import io.varve.bench.servers.ClientsCommand;
import io.varve.bench.servers.ServersCommand;
import io.varve.bench.stores.ContenderKind;
import io.varve.bench.tuning.ScaleCommand;
import io.varve.bench.tuning.TuningCommand;
import io.varve.bench.watch.WatchLoad;
import io.varve.bench.worker.WorkerCommand;
import io.varve.log.segment.LogWritingBenchmark;
import java.util.Arrays;
import picocli.CommandLine;

/**
 * Runs one of the subcommands below, {@code adaptive-batch}, {@code log-writing} or {@code http}.
 * Any other arguments are for JMH.
 */
@CommandLine.Command(
    name = "benchmarks.jar",
    subcommands = {
      AuthorsCommand.class,
      BackupCommand.class,
      ClientsCommand.class,
      CompareCommand.class,
      DeletesCommand.class,
      EtcdCommand.class,
      EvmCommand.class,
      GrowthCommand.class,
      HistoryCommand.class,
      MixedCommand.class,
      OpenCommand.class,
      RangesCommand.class,
      RetentionCommand.class,
      ScaleCommand.class,
      ServersCommand.class,
      SustainedCommand.class,
      TuningCommand.class,
      WatchLoad.class,
      WorkerCommand.class
    })
final class BenchmarkMain {
  private BenchmarkMain() {}

  public static void main(String[] args) throws Exception {
    String command = args.length > 0 ? args[0] : "";
    String[] rest = Arrays.copyOfRange(args, Math.min(1, args.length), args.length);
    switch (command) {
      case "http" -> System.exit(HttpLoad.run(System.out, rest));
      case "log-writing" -> System.exit(LogWritingBenchmark.run(System.out, rest));
      case "adaptive-batch" ->
          System.exit(AdaptiveBatchBenchmark.run(System.out, System.getenv(), rest));
      default -> compareOrMeasure(command, args);
    }
  }

  private static void compareOrMeasure(String command, String[] args) throws Exception {
    CommandLine commands =
        new CommandLine(new BenchmarkMain())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .registerConverter(ContenderKind.class, BenchmarkMain::contender);
    if (commands.getSubcommands().containsKey(command)) {
      System.exit(commands.execute(args));
    }
    org.openjdk.jmh.Main.main(args);
  }

  private static ContenderKind contender(String label) {
    try {
      return ContenderKind.of(label);
    } catch (IllegalArgumentException e) {
      throw new CommandLine.TypeConversionException(e.getMessage());
    }
  }
}
