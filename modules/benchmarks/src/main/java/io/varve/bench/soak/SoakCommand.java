package io.varve.bench.soak;

import io.varve.bench.measure.RunDirectory;
import io.varve.bench.measure.RunEnvironment;
import io.varve.bench.soak.store.EmbeddedTarget;
import io.varve.bench.soak.store.HttpTarget;
import io.varve.bench.soak.store.RetentionGuarantee;
import io.varve.bench.soak.store.ServiceCalls;
import io.varve.bench.soak.store.SoakPlan;
import io.varve.bench.soak.store.SoakTarget;
import io.varve.model.Durability;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** Works on a store for as long as one likes, and knows every right response. */
@CommandLine.Command(
    name = "soak",
    sortOptions = false,
    description = {
      "Works on a store for as long as one likes, and knows every right response.",
      "",
      "The store is in this process, and is closed and opened again under load; or it is that of a"
          + " running service. A run ends with soak-report.md, soak-report.csv and charts.",
      "",
      "For a trend of memory that means something, give the JVM all of its heap at once:",
      "  java -Xms2g -Xmx2g -XX:+AlwaysPreTouch -jar benchmarks.jar soak --duration 24h"
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:PASS: no wrong response, no error but conflicts, and all within the limits",
      "1:FAIL",
      "2:an option that makes no sense"
    })
public final class SoakCommand implements Callable<Integer> {
  private static final int BASE = 36;

  @CommandLine.Spec private CommandLine.Model.CommandSpec spec;

  @CommandLine.Option(
      names = "--duration",
      converter = DurationConverter.class,
      paramLabel = "TIME",
      description = "How long, for instance 60s, 10m or 24h.")
  private @Nullable Duration duration;

  @CommandLine.Option(
      names = "--url",
      paramLabel = "URL",
      description =
          "A running service, for instance http://localhost:8080. What is written there stays,"
              + " below a prefix that the report names. A token in VARVE_TOKEN needs the roles"
              + " reader, writer and admin. Default: a store in this process.")
  private @Nullable URI url;

  @CommandLine.Option(
      names = "--no-feed",
      description = "Does not watch the changes of that service.")
  private boolean noFeed;

  @CommandLine.Option(
      names = "--mirror",
      paramLabel = "URL",
      description = "A service that follows the prefix soak- of that one; it is checked too.")
  private List<URI> mirrors = List.of();

  @CommandLine.Option(
      names = "--keep-versions",
      paramLabel = "N",
      description =
          "The varve.prune.keep-versions of that service: a history that lacks one of these is"
              + " wrong. Default: 1.")
  private int keepVersions = 1;

  @CommandLine.Option(
      names = "--keep-age",
      converter = DurationConverter.class,
      paramLabel = "TIME",
      description =
          "Its varve.prune.keep-age, or less: what was current so long ago must be readable."
              + " Default: none.")
  private Duration keepAge = Duration.ZERO;

  @CommandLine.Option(
      names = "--directory",
      paramLabel = "DIR",
      description = "Where that store is. Default: a new temporary one, which is removed.")
  private @Nullable Path directory;

  @CommandLine.Option(
      names = "--out",
      paramLabel = "DIR",
      defaultValue = "soak",
      description = "Where report, samples and charts go. Default: ${DEFAULT-VALUE}.")
  private Path out;

  @CommandLine.Option(
      names = "--resume",
      description = "Adds a part to the runs in --out, after checking what they left in the store.")
  private boolean resume;

  @CommandLine.Option(
      names = "--report",
      description = "Only writes the report of the parts in --out, for instance after a kill.")
  private boolean onlyReport;

  @CommandLine.Option(
      names = "--pace",
      paramLabel = "N",
      defaultValue = "Infinity",
      description = "Operations a second. Default: full speed.")
  private double pace;

  @CommandLine.Option(
      names = "--compress",
      description =
          "The maintenance of a day in each hour. Start a service with"
              + " modules/benchmarks/soak/compressed.yml for it.")
  private boolean compress;

  @CommandLine.Option(
      names = "--interval",
      converter = DurationConverter.class,
      paramLabel = "TIME",
      description = "Between two samples. Default: a sixtieth of the run, 1s to 60s.")
  private @Nullable Duration interval;

  @CommandLine.Option(
      names = "--threads",
      paramLabel = "N",
      defaultValue = "8",
      description = "Threads that work. Default: ${DEFAULT-VALUE}.")
  private int threads;

  @CommandLine.Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "10000",
      description =
          "Keys that all threads overwrite; each has some of its own as well."
              + " Default: ${DEFAULT-VALUE}.")
  private int keys;

  @CommandLine.Option(
      names = "--seed",
      paramLabel = "N",
      defaultValue = "1",
      description = "Of what each thread chooses to do. Default: ${DEFAULT-VALUE}.")
  private long seed;

  @CommandLine.Option(
      names = "--durability",
      converter = DurabilityConverter.class,
      paramLabel = "MODE",
      defaultValue = "sync-on-commit",
      description =
          "sync-on-commit, sync-on-interval or flush-only, of a store in this process."
              + " Default: ${DEFAULT-VALUE}.")
  private Durability durability;

  @CommandLine.Option(
      names = "--max-rss-slope-mb-per-hour",
      paramLabel = "MB",
      defaultValue = "5",
      description =
          "How fast resident memory may grow in the second half of the run; Infinity only reports."
              + " A run of less than an hour cannot pass this. Default: ${DEFAULT-VALUE}.")
  private double maxRssSlopeMbPerHour;

  @CommandLine.Option(
      names = "--max-p99-drift-percent",
      paramLabel = "PERCENT",
      defaultValue = "20",
      description =
          "How much longer the 99th percentile may be in the last third than in the middle third;"
              + " Infinity only reports. Default: ${DEFAULT-VALUE}.")
  private double maxP99DriftPercent;

  @CommandLine.Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this and exit.")
  private boolean help;

  /** Reads a duration. */
  static final class DurationConverter implements CommandLine.ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      try {
        return SoakDuration.parse(text);
      } catch (IllegalArgumentException e) {
        throw new CommandLine.TypeConversionException(e.getMessage());
      }
    }
  }

  /** Reads a durability as it is written in lower case with hyphens. */
  static final class DurabilityConverter implements CommandLine.ITypeConverter<Durability> {
    @Override
    public Durability convert(String text) {
      for (Durability each : Durability.values()) {
        if (each.name().toLowerCase(Locale.ROOT).replace('_', '-').equals(text)) {
          return each;
        }
      }
      throw new CommandLine.TypeConversionException(
          "'" + text + "' is none of sync-on-commit, sync-on-interval and flush-only.");
    }
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    SoakOutput output = SoakOutput.in(out);
    validate(!output.parts().isEmpty());
    if (duration != null) {
      runPart(duration, output);
    }
    List<SoakPart> parts = output.parts();
    System.out.printf("%s. See %s%n", SoakReport.verdict(parts), output.write());
    return SoakPart.arePassed(parts) ? 0 : 1;
  }

  private void runPart(Duration duration, SoakOutput output)
      throws IOException, InterruptedException {
    RunEnvironment environment =
        RunEnvironment.current("", spec.commandLine().getParseResult().originalArgs());
    SoakPlan plan = compress ? SoakPlan.of(duration).compress() : SoakPlan.of(duration);
    if (interval != null) {
      plan = plan.sampling(interval);
    }
    String prefix = "soak-" + Long.toString(environment.time().toEpochMilli(), BASE) + "/";
    SoakLimits limits = new SoakLimits(maxRssSlopeMbPerHour, maxP99DriftPercent);
    SoakSettings settings =
        new SoakSettings(duration, plan, threads, pace, keys, seed, prefix, limits);

    List<SoakResult> earlier = output.parts().stream().map(SoakPart::result).toList();
    Consumer<SoakResult> save =
        each -> output.save(earlier.size(), new SoakPart(describe(environment), each));
    try (SoakTarget target = open(plan)) {
      save.accept(SoakRun.run(settings, target, earlier, System.out::println, save));
    }
  }

  private void validate(boolean hasParts) {
    require(onlyReport == (duration == null), "Give either --duration or --report.");
    require(hasParts || !onlyReport, "There is no run in " + out + ".");
    require(
        !hasParts || resume || onlyReport,
        out + " has a run already. Give --resume, or another --out.");
    require(!resume || url != null || directory != null, "--resume needs --url or --directory.");
    require(
        !resume || durability == Durability.SYNC_ON_COMMIT,
        "--resume needs sync-on-commit: otherwise a kill may lose commits.");
    require(mirrors.isEmpty() || url != null, "--mirror needs --url.");
    require(
        (keepVersions == 1 && keepAge.isZero()) || url != null,
        "--keep-versions and --keep-age need --url.");
    require(keepVersions > 0, "--keep-versions must be at least 1.");
    require(pace >= 1, "--pace must be at least 1.");
    require(threads > 0, "--threads must be at least 1.");
    require(keys > 0, "--keys must be at least 1.");
    require(maxRssSlopeMbPerHour > 0, "--max-rss-slope-mb-per-hour must be above 0.");
    require(maxP99DriftPercent > 0, "--max-p99-drift-percent must be above 0.");
    require(url == null || directory == null, "Give --url or --directory, not both.");
  }

  private void require(boolean isRight, String otherwise) {
    if (!isRight) {
      throw refuse(otherwise);
    }
  }

  private CommandLine.ParameterException refuse(String why) {
    return new CommandLine.ParameterException(spec.commandLine(), why);
  }

  private SoakTarget open(SoakPlan plan) throws IOException {
    if (url != null) {
      try {
        String token = System.getenv().getOrDefault("VARVE_TOKEN", "");
        return HttpTarget.connect(
            url, token, !noFeed, mirrors, new RetentionGuarantee(keepVersions, keepAge));
      } catch (IllegalArgumentException | ServiceCalls.RefusedException e) {
        throw refuse("The service at --url cannot be used: " + e.getMessage());
      }
    }
    Path store =
        directory != null
            ? directory
            : RunDirectory.in(Path.of(System.getProperty("java.io.tmpdir"))).next();
    Files.createDirectories(store);
    return EmbeddedTarget.open(store, durability, plan);
  }

  private static Map<String, String> describe(RunEnvironment environment) {
    Map<String, String> rows = new LinkedHashMap<>();
    rows.put("started", environment.time().toString());
    rows.put("command", environment.command());
    rows.put("processor", environment.processor() + ", " + environment.cores() + " cores");
    rows.put("memory", environment.memoryMebibytes() + " MiB");
    rows.put("system", environment.system());
    rows.put("JVM", environment.jvm());
    return rows;
  }
}
