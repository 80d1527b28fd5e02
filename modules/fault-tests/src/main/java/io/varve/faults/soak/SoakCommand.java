package io.varve.faults.soak;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Runs one part of the soak test. */
@CommandLine.Command(
    name = "soak",
    sortOptions = false,
    showDefaultValues = true,
    mixinStandardHelpOptions = true,
    description = {
      "Runs one part of the soak test on the store of the part before, and adds a line to the"
          + " record. Needs Linux and a JDK. See docs/internals/soak.md."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {"0:PASS", "1:FAIL", "2:wrong arguments"})
public final class SoakCommand implements Callable<Integer> {
  private static final int RATE = 3;
  private static final int QUICK_RATE = 20;

  @CommandLine.Spec private CommandLine.Model.CommandSpec spec;

  @Option(
      names = "--launcher",
      required = true,
      paramLabel = "FILE",
      description = "bin/varve of an archive, or a script that ends with exec of it.")
  private Path launcher;

  @Option(
      names = "--dir",
      required = true,
      paramLabel = "DIR",
      description = "Keeps the store, what it has acknowledged, logs and samples.")
  private Path directory;

  @Option(names = "--duration", paramLabel = "TIME", description = "Such as 90s, 10m or 2h.")
  private String duration = "2h";

  @Option(
      names = "--rate",
      paramLabel = "N",
      showDefaultValue = CommandLine.Help.Visibility.NEVER,
      description = "Transactions per second. Default: 3, or 20 with --quick.")
  private Integer rate;

  @Option(names = "--nodes", paramLabel = "N", description = "1, or 3 for a cluster.")
  private int nodes = 1;

  @Option(
      names = "--memory",
      paramLabel = "SIZE",
      description = "VARVE_MEMORY of each node, such as 256M; its peak must stay below that.")
  private String memory = "";

  @Option(names = "--quick", description = "Up to 20 flushes a second, to find a leak in minutes.")
  private boolean isQuick;

  @Option(names = "--record", paramLabel = "FILE", description = "Gets a line for the part.")
  private Path record = Path.of("docs", "soak-record.csv");

  @Option(
      names = "--build",
      paramLabel = "TEXT",
      description = "Names the build in the record, after its version; for instance a commit.")
  private String build = "";

  @Override
  public Integer call() throws IOException, InterruptedException {
    SoakSettings settings = settings();
    Path lock = Files.createDirectories(settings.directory()).resolve("lock");
    try (var channel =
        FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      if (channel.tryLock() == null) {
        throw refuse("Another part is running in " + directory + ".");
      }
      if (Files.exists(settings.directory().resolve(Ledger.FILE))
          && Files.exists(settings.directory().resolve("n1/data"))
          && Files.exists(settings.directory().resolve("n3")) != (nodes == 3)) {
        throw refuse("The store in " + directory + " has another number of nodes.");
      }
      return new SoakPart(settings, new SoakRecord(record.toAbsolutePath()), System.out).run()
          ? 0
          : 1;
    }
  }

  private SoakSettings settings() {
    int usual = isQuick ? QUICK_RATE : RATE;
    int pace = rate == null ? usual : rate;
    if (!Files.isExecutable(launcher)) {
      throw refuse(launcher + " is not executable.");
    } else if (pace < 1 || (nodes != 1 && nodes != 3) || !memory.matches("([1-9]\\d{0,5}[MG])?")) {
      throw refuse("--rate must be at least 1, --nodes 1 or 3, and --memory like 256M or 1G.");
    }
    try {
      return new SoakSettings(
          launcher.toAbsolutePath(),
          directory.toAbsolutePath(),
          SoakDuration.parse(duration),
          pace,
          nodes,
          memory,
          isQuick,
          build);
    } catch (IllegalArgumentException e) {
      throw refuse(e.getMessage());
    }
  }

  private CommandLine.ParameterException refuse(String why) {
    return new CommandLine.ParameterException(spec.commandLine(), why);
  }
}
