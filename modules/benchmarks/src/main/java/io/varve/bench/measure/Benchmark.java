package io.varve.bench.measure;

import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that the commands share, and their refusal of bad options. */
@Command(sortOptions = false, showDefaultValues = true)
public abstract class Benchmark implements Callable<Integer> {

  @Option(names = "--dir", paramLabel = "DIR", description = "Where the stores are made.")
  protected Path parent = Path.of(System.getProperty("java.io.tmpdir"));

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this.")
  private boolean help;

  @Spec protected CommandSpec spec;

  protected Benchmark() {}

  protected final void require(boolean holds, String otherwise) {
    if (!holds) {
      throw refuse(otherwise);
    }
  }

  /** Returns the exception for a bad option: the usage is printed, and the exit code is 2. */
  protected final ParameterException refuse(String why) {
    return new ParameterException(spec.commandLine(), why);
  }
}
