package io.varve.bench.retention;

import com.google.errorprone.annotations.FormatMethod;
import io.varve.bench.measure.RunDirectory;
import io.varve.bench.measure.RunOptions;
import io.varve.model.ErrorCode;
import io.varve.model.Key;
import io.varve.model.StoreException;
import io.varve.model.Value;
import io.varve.model.history.RetentionPolicy;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** Measures what retention costs, on a store in this process. */
@CommandLine.Command(
    name = "retention",
    sortOptions = false,
    description = {
      "Measures what retention costs, on a store in this process. Every timed commit is synced, and"
          + " has an author.",
      "",
      "sessions: 5,000 commits a second to sessions/ under a rule of one minute, and one a second"
          + " to config/ under a rule of a year. Then every state of config/ is read; exits with 1"
          + " if one is wrong.",
      "",
      "defaults: overwrites at full speed under the default rule, beside the bound on history.",
      "",
      "versions: reads and scans of keys with 1,000 versions, beside keys with one."
    })
public final class RetentionCommand implements Callable<Integer> {
  private static final int WRITERS = 32;

  enum Scenario {
    SESSIONS,
    DEFAULTS,
    VERSIONS
  }

  @CommandLine.Parameters(paramLabel = "SCENARIO", description = "sessions, defaults or versions.")
  private Scenario scenario = Scenario.DEFAULTS;

  @CommandLine.Option(
      names = "--minutes",
      paramLabel = "N",
      defaultValue = "60",
      description = "Duration of the writes. Default: ${DEFAULT-VALUE}.")
  private double minutes;

  @CommandLine.Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "100000",
      description = "Keys that are overwritten. Default: ${DEFAULT-VALUE}.")
  private int keys;

  @CommandLine.Option(
      names = "--value-bytes",
      paramLabel = "N",
      defaultValue = "100",
      description = "Size of their incompressible values. Default: ${DEFAULT-VALUE}.")
  private int valueBytes;

  @CommandLine.Option(
      names = "--max-history-bytes",
      paramLabel = "N",
      description = "The bound for defaults. Default: that of the service.")
  private @Nullable Long maxHistoryBytes;

  @CommandLine.Mixin private RunOptions options = new RunOptions();

  @Override
  public Integer call() throws IOException, InterruptedException, ExecutionException {
    options.requirePositive("--keys", keys);
    options.requirePositive("--value-bytes", valueBytes);
    RunDirectory directory = options.runDirectory();
    switch (scenario) {
      case SESSIONS -> {
        try (var store = new MaintainedStore(directory.next(), SessionsScenario.POLICY)) {
          return new SessionsScenario(store).run(minutes, () -> overwrite(store)) ? 0 : 1;
        }
      }
      case DEFAULTS -> {
        var policy = new RetentionPolicy(null, null, maxHistoryBytes, null);
        try (var store = new MaintainedStore(directory.next(), policy)) {
          runAtFullSpeed(store);
        }
      }
      case VERSIONS -> new VersionsScenario(valueBytes).run(directory);
    }
    return 0;
  }

  private int overwrite(MaintainedStore store) {
    Key key = key(ThreadLocalRandom.current().nextInt(keys));
    try {
      var _ = store.commit("application", view -> view.put(key, incompressible(valueBytes)));
      return 1;
    } catch (StoreException e) {
      if (e.code() != ErrorCode.WRITE_STALL) {
        throw e;
      }
      print("a write was refused with WRITE_STALL");
      return 0;
    }
  }

  private static Key key(int number) {
    return Key.of("sessions/" + number);
  }

  private void runAtFullSpeed(MaintainedStore store)
      throws IOException, InterruptedException, ExecutionException {
    var writer = new TimedLoad.Writer(Duration.ZERO, () -> overwrite(store));
    TimedLoad.Result result =
        new TimedLoad(store, minutes).run(Collections.nCopies(WRITERS, writer));
    long boundBytes = store.store().retention().maxHistoryBytes();
    long liveBytes = (long) keys * (key(keys).length() + valueBytes);
    print(
        "peak disk %,d MiB: %.2f x the sum of bound %,d MiB, live data %,d MiB and peak log %,d"
            + " MiB",
        result.peakDiskBytes() >> 20,
        (double) result.peakDiskBytes() / (boundBytes + liveBytes + result.peakLogBytes()),
        boundBytes >> 20,
        liveBytes >> 20,
        result.peakLogBytes() >> 20);
    if (result.rates().size() > 1) {
      print(
          "the last minute had %.2f x the throughput of the second",
          (double) result.rates().getLast() / result.rates().get(1));
    }
  }

  static Value incompressible(int length) {
    byte[] bytes = new byte[length];
    ThreadLocalRandom.current().nextBytes(bytes);
    return Value.wrap(bytes, null);
  }

  @FormatMethod
  @SuppressWarnings("SystemOut") // the report is the output of this command
  static void print(String format, Object... values) {
    System.out.println(String.format(Locale.ROOT, format, values));
  }
}
