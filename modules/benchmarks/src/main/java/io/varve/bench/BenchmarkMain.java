package io.varve.bench;

import io.varve.bench.compare.CompareCommand;
import io.varve.bench.compare.WorkerCommand;
import io.varve.bench.etcd.EtcdCommand;
import io.varve.bench.evm.EvmCommand;
import io.varve.bench.servers.LoadCommand;
import io.varve.bench.servers.ServersCommand;
import io.varve.bench.servers.YcsbCommand;
import io.varve.bench.tuning.AdaptiveBatchBenchmark;
import io.varve.bench.tuning.OverwriteBenchmark;
import io.varve.bench.tuning.TuningCommand;
import picocli.CommandLine;

/** The main class of {@code benchmarks.jar}. */
@CommandLine.Command(
    name = "benchmarks.jar",
    subcommands = {
      AdaptiveBatchBenchmark.class,
      CompareCommand.class,
      EtcdCommand.class,
      EvmCommand.class,
      LoadCommand.class,
      OverwriteBenchmark.class,
      ServersCommand.class,
      TuningCommand.class,
      WorkerCommand.class,
      YcsbCommand.class
    })
final class BenchmarkMain {
  private BenchmarkMain() {}

  public static void main(String[] args) {
    System.setProperty("slf4j.internal.verbosity", "ERROR"); // the jar has no logging provider
    CommandLine commands =
        new CommandLine(new BenchmarkMain()).setCaseInsensitiveEnumValuesAllowed(true);
    System.exit(commands.execute(args));
  }
}
