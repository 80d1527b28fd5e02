package io.varve.bench.tuning;

import io.varve.bench.measure.Benchmark;
import io.varve.bench.measure.RunDirectory;
import io.varve.bench.measure.Table;
import io.varve.bench.stores.VarveContender;
import io.varve.model.Key;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.mvcc.MvccSettings;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.txn.bulk.AdaptiveBatchReport;
import io.varve.txn.bulk.AdaptiveBatchSettings;
import io.varve.txn.bulk.AdaptiveBatchWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The command {@code adaptive-batch}: bulk writes whose chunks follow the throughput.
 *
 * <p>Every run has a new store and stops its clock at the last acknowledgement. The amounts stay
 * below the threshold of a flush.
 */
@Command(
    name = "adaptive-batch",
    description = "Writes entries in chunks whose size follows the throughput.")
public final class AdaptiveBatchBenchmark extends Benchmark {
  private static final AdaptiveBatchSettings DEFAULTS = AdaptiveBatchSettings.DEFAULTS;
  private static final int[] AMOUNTS = {10_000, 50_000, 100_000};
  private static final List<Durability> DURABILITIES =
      List.of(Durability.SYNC_ON_INTERVAL, Durability.FLUSH_ONLY);
  private static final int KEY_BYTES = 16;
  private static final int VALUE_BYTES = 256;
  private static final int PERCENT = 100;

  @Option(
      names = "--rounds",
      defaultValue = "3",
      description = "Runs of each kind, after one more.")
  private int rounds;

  @Option(names = "--csv", description = "File to append a row to for each run.")
  private @Nullable Path csv;

  @Option(
      names = "--min-chunk",
      defaultValue = "${VARVE_BATCH_MIN_CHUNK}",
      description = "The fewest entries of a chunk.")
  private int minChunk = DEFAULTS.minChunk();

  @Option(
      names = "--max-chunk",
      defaultValue = "${VARVE_BATCH_MAX_CHUNK}",
      description = "The most entries of a chunk.")
  private int maxChunk = DEFAULTS.maxChunk();

  @Option(
      names = "--initial-chunk",
      defaultValue = "${VARVE_BATCH_INITIAL_CHUNK}",
      description = "The entries of the first chunk.")
  private @Nullable Integer initialChunk;

  @Option(names = "--max-bytes", description = "The most bytes of a chunk.")
  private long maxBytes = DEFAULTS.maxBytes();

  @Option(
      names = "--target-rsd",
      defaultValue = "${VARVE_BATCH_TARGET_RSD}",
      description = "The relative standard deviation up to which the rate is stable.")
  private double targetRsd = DEFAULTS.feedback().targetRsd();

  @Option(
      names = "--adjust-up",
      defaultValue = "${VARVE_BATCH_ADJUST_UP}",
      description = "The share by which a chunk grows.")
  private double adjustUp = DEFAULTS.feedback().adjustUp();

  @Option(
      names = "--adjust-down",
      defaultValue = "${VARVE_BATCH_ADJUST_DOWN}",
      description = "The share by which a chunk shrinks.")
  private double adjustDown = DEFAULTS.feedback().adjustDown();

  @Option(
      names = "--window",
      defaultValue = "${VARVE_BATCH_WINDOW}",
      description = "The chunks whose rates are compared.")
  private int window = DEFAULTS.feedback().window();

  @Override
  public Integer call() throws IOException {
    require(rounds > 0, "--rounds must be 1 or more.");
    AdaptiveBatchSettings settings = settings();
    System.out.println(settings);
    RunDirectory stores = RunDirectory.in(parent);
    Table table = new Table();
    for (int round = 0; round <= rounds; round++) {
      for (int entries : AMOUNTS) {
        for (Durability durability : DURABILITIES) {
          Map<String, Object> row = run(settings, entries, durability, stores.next());
          if (round > 0) {
            table.rows().add(row);
            append(settings, row);
          }
        }
      }
    }
    table.print();
    System.out.println(
        "Rates are in entries a second; average, deviation and RSD are over the window.");
    return CommandLine.ExitCode.OK;
  }

  private AdaptiveBatchSettings settings() {
    require(
        minChunk > 0 && maxChunk >= minChunk && maxBytes > 0 && window > 1,
        "Sizes must be positive, --max-chunk at least --min-chunk, and --window at least 2.");
    require(
        targetRsd >= 0 && adjustUp >= 0 && adjustDown >= 0 && adjustDown < 1,
        "Shares must not be negative, and --adjust-down must be below 1.");
    return new AdaptiveBatchSettings(
        minChunk,
        maxChunk,
        Objects.requireNonNullElse(initialChunk, DEFAULTS.initialMin()),
        Objects.requireNonNullElse(initialChunk, DEFAULTS.initialMax()),
        maxBytes,
        new AdaptiveBatchSettings.Feedback(targetRsd, adjustUp, adjustDown, window),
        DEFAULTS.maxDelay());
  }

  /** Makes one bulk write, and returns its row. */
  private static Map<String, Object> run(
      AdaptiveBatchSettings settings, int entries, Durability durability, Path directory)
      throws IOException {
    List<Key> keys = new ArrayList<>(entries);
    List<Value> values = new ArrayList<>(entries);
    fill(keys, values, entries);
    Files.createDirectory(directory);
    try (VarveContender varve =
        new VarveContender(
            RocksDbSettings.defaults(directory.resolve("db")),
            MvccSettings.defaults(directory).with(durability),
            settings)) {
      Map<String, Object> row = new LinkedHashMap<>();
      row.put("time", Instant.now().truncatedTo(ChronoUnit.MILLIS));
      long started = System.nanoTime();
      AdaptiveBatchWriter writer = varve.manager().bulkWriter(entries, null, null, _ -> {});
      for (int i = 0; i < entries; i++) {
        writer.put(keys.get(i), values.get(i));
      }
      AdaptiveBatchReport report = writer.finish();
      long elapsedNanos = System.nanoTime() - started;
      row.put("entries", entries);
      row.put("wal", durability.usesLog() ? "on" : "off");
      row.put("elapsed_ms", elapsedNanos / 1e6);
      row.put("rate", entries * 1e9 / elapsedNanos);
      row.put("chunks", report.chunks());
      row.put("final_chunk", report.finalChunk());
      row.put("window_average", report.windowRate());
      row.put("standard_deviation", report.standardDeviation());
      row.put("rsd_percent", report.rsd() * PERCENT);
      row.put("best_rate", report.bestRate());
      return row;
    } finally {
      RunDirectory.delete(directory);
    }
  }

  private static void fill(List<Key> keys, List<Value> values, int entries) {
    SplittableRandom random = new SplittableRandom(entries);
    for (long i = 0; i < entries; i++) {
      keys.add(Key.wrap(ByteBuffer.allocate(KEY_BYTES).putLong(Long.BYTES, i).array()));
      byte[] value = new byte[VALUE_BYTES];
      random.nextBytes(value);
      values.add(Value.wrap(value, null));
    }
  }

  private void append(AdaptiveBatchSettings settings, Map<String, Object> run) throws IOException {
    if (csv == null) {
      return;
    }
    Map<String, Object> row = new LinkedHashMap<>(run);
    row.put("min_chunk", settings.minChunk());
    row.put("max_chunk", settings.maxChunk());
    row.put("initial_min", settings.initialMin());
    row.put("initial_max", settings.initialMax());
    row.put("max_bytes", settings.maxBytes());
    row.put("target_rsd", settings.feedback().targetRsd());
    row.put("adjust_up", settings.feedback().adjustUp());
    row.put("adjust_down", settings.feedback().adjustDown());
    row.put("window", settings.feedback().window());
    new Table(List.of(row)).appendTo(csv);
  }
}
