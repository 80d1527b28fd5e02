package io.varve.faults.soak;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.springframework.boot.convert.DurationStyle;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Runs one part of the soak test, for {@code modules/fault-tests/soak}. */
@CommandLine.Command(
    name = "soak",
    sortOptions = false,
    showDefaultValues = true,
    mixinStandardHelpOptions = true,
    description = "Runs one part of the soak test. See modules/fault-tests/README.md.",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {"0:PASS", "1:FAIL", "2:wrong arguments"})
final class SoakCommand implements Callable<Integer> {
  @Option(names = "--dir", description = "Keeps the installation, its logs and the samples.")
  Path directory = Path.of("target", "soak");

  @Option(names = "--duration", description = "Such as 90s, 10m or 2h.")
  Duration duration = Duration.ofHours(2);

  @Option(names = "--kill-every", description = "The time between two kills, and of ten laps.")
  Duration killEvery = Duration.ofMinutes(10);

  @Option(names = "--min-rate", description = "The part fails with fewer operations per second.")
  int minRate = 200;

  @Option(names = "--record", description = "The file that gets a line for the part.")
  Path record = Path.of("target", "soak-record.csv");

  @Option(names = "--build", hidden = true, description = "The commit, which the script passes.")
  String build = "";

  public static void main(String[] arguments) {
    System.setProperty("logging.level.root", "error"); // for the server that ages the store
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
    System.exit(execute(arguments));
  }

  static int execute(String... arguments) {
    return new CommandLine(new SoakCommand())
        .registerConverter(Duration.class, DurationStyle::detectAndParse)
        .execute(arguments);
  }

  @Override
  @SuppressWarnings("SystemOut") // a program for a terminal
  public Integer call() throws IOException, InterruptedException {
    Path lock = Files.createDirectories(directory).resolve("lock");
    try (var channel =
        FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      if (channel.tryLock() == null) {
        System.out.println("Another part is running in " + directory + ". Choose another --dir.");
        return CommandLine.ExitCode.USAGE;
      }
      var settings =
          new SoakSettings(directory.toAbsolutePath(), duration, killEvery, minRate, build);
      Ledger ledger = new Ledger(settings.directory());
      try (SoakCluster cluster = new SoakCluster(settings)) {
        SoakPart part = new SoakPart(settings, cluster, ledger, System.out);
        return part.run(new SoakRecord(record.toAbsolutePath())) ? 0 : 1;
      }
    }
  }
}
