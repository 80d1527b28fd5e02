package io.varve.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Meters of the versions of this process, and of its memory: budget, limit and use.
 *
 * @param budgetBytes the memory budget of the process, by part
 */
public record ProcessMeters(
    String version, String rocksDbVersion, Map<String, LongSupplier> budgetBytes, long limitBytes)
    implements MeterBinder {
  private static final String RESIDENT = "RssAnon:";
  private static final int BYTES_PER_KB = 1024;

  @Override
  public void bindTo(MeterRegistry registry) {
    var meters = new Meters(registry);
    meters
        .tag("version", version)
        .tag("java", Runtime.version().toString())
        .tag("rocksdb", rocksDbVersion)
        .gauge(
            "varve.build.info",
            "Always 1; the labels contain the versions of Varve, Java and RocksDB",
            () -> 1);
    Meters bytes = meters.bytes();
    budgetBytes.forEach(
        (part, size) ->
            bytes
                .tag("part", part)
                .gauge(
                    "varve.memory.budget",
                    "Memory budget of the process, by part; read_cache is its present size",
                    size::getAsLong));
    bytes.gauge(
        "varve.memory.limit",
        "Memory limit of the process: VARVE_MEMORY if it is set, otherwise the"
            + " memory of the container or the machine",
        () -> limitBytes);
    bytes.gauge(
        "varve.process.rss",
        "Resident memory of the process, excluding mapped files because the kernel can reclaim"
            + " them",
        ProcessMeters::residentBytes);
  }

  /** Reads {@code /proc/self/status}; returns NaN on systems that do not have it. */
  private static double residentBytes() {
    try {
      for (String line : Files.readAllLines(Path.of("/proc/self/status"))) {
        if (line.startsWith(RESIDENT)) {
          String kilobytes = line.substring(RESIDENT.length()).replace("kB", "").strip();
          return Double.parseDouble(kilobytes) * BYTES_PER_KB;
        }
      }
    } catch (IOException _) {
      // There is no such file on other systems.
    }
    return Double.NaN;
  }
}
