package io.varve.faults;

import io.varve.faults.cluster.Fault;
import io.varve.faults.cluster.Sandbox;
import io.varve.faults.cluster.Subprocesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options and steps that all commands share. */
@CommandLine.Command(
    sortOptions = false,
    showDefaultValues = true,
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n")
abstract class FaultCommand implements Callable<Integer> {

  @CommandLine.Spec private CommandSpec spec;

  @Option(names = "--seed", paramLabel = "N", description = "Of the random choices.")
  long seed = 1;

  @Option(
      names = "--java-options",
      split = " ",
      paramLabel = "TEXT",
      description = "For the nodes.")
  List<String> javaOptions = List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Receives the results, and a new directory with the logs of the nodes.")
  Path out;

  FaultCommand(String name) {
    out = Path.of("target", name);
  }

  /** Returns the command that runs a JVM for a node, with these further arguments. */
  List<String> java(String... arguments) {
    List<String> java =
        List.of(
            Subprocesses.ofJdk("java"),
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow");
    return Stream.of(java, javaOptions, List.of(arguments)).flatMap(List::stream).toList();
  }

  /** Returns the absolute path of a file that must exist. */
  String existing(Path file) {
    require(Files.isRegularFile(file), "There is no file " + file + ".");
    return file.toAbsolutePath().toString();
  }

  /** Runs the current command line again in a sandbox, and returns its exit code. */
  int runInSandbox() throws IOException {
    return Sandbox.run(FaultTestsMain.class, arguments());
  }

  List<String> arguments() {
    return spec.root().commandLine().getParseResult().originalArgs();
  }

  /** Creates the directory of the nodes, and makes sure that an interrupted run leaves no node. */
  Path beginRun() throws IOException {
    Path directory = Files.createTempDirectory(Files.createDirectories(out), "run-");
    print("The logs and other files of this run go to " + directory + ".");
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
    return directory;
  }

  /** Returns the faults that an option names, or all possible faults if it was not given. */
  List<Fault> choose(List<Fault> named, List<Fault> possible) {
    require(
        named == null || possible.containsAll(named),
        "This run can have the faults " + possible + ". Those of network and disk need root.");
    return named == null ? possible : named;
  }

  /** Prints a line with the time, by which it can be found in the logs of the nodes. */
  static void print(String line) {
    System.out.printf("%tT %s%n", LocalTime.now(), line);
  }

  void require(boolean holds, String otherwise) {
    if (!holds) {
      throw refuse(otherwise);
    }
  }

  CommandLine.ParameterException refuse(String why) {
    return new CommandLine.ParameterException(spec.commandLine(), why);
  }
}
