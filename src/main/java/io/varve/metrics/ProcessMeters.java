package io.varve.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Meters of the versions of this process, and of its memory: budget, limit and use. */
public final class ProcessMeters implements MeterBinder {
  private static final String BYTES = "bytes";
  private static final String RESIDENT = "RssAnon:";
  private static final int BYTES_PER_KB = 1024;

  private final Versions versions;
  private final Map<String, Long> budgetBytes;
  private final long limitBytes;

  /** The versions of this program, of the JVM, and of the engine. */
  public record Versions(String varve, String java, String rocksdb) {}

  /**
   * Creates the meters of this process.
   *
   * @param budgetBytes the memory budget of the process, by part
   * @param limitBytes the memory limit of the process
   */
  public ProcessMeters(Versions versions, Map<String, Long> budgetBytes, long limitBytes) {
    this.versions = versions;
    this.budgetBytes = Map.copyOf(budgetBytes);
    this.limitBytes = limitBytes;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("varve.build.info", () -> 1)
        .tag("version", versions.varve())
        .tag("java", versions.java())
        .tag("rocksdb", versions.rocksdb())
        .description("Always 1; the labels contain the versions of Varve, Java and RocksDB")
        .register(registry);
    budgetBytes.forEach(
        (part, bytes) ->
            Gauge.builder("varve.memory.budget", () -> bytes)
                .tag("part", part)
                .baseUnit(BYTES)
                .description("Memory budget of the process, by part")
                .register(registry));
    Gauge.builder("varve.memory.limit", () -> limitBytes)
        .baseUnit(BYTES)
        .description(
            "Memory limit of the process: VARVE_MEMORY if it is set, otherwise the"
                + " memory of the container or the machine")
        .register(registry);
    Gauge.builder("varve.process.rss", ProcessMeters::residentBytes)
        .baseUnit(BYTES)
        .description(
            "Resident memory of the process, excluding mapped files because the"
                + " kernel can reclaim them")
        .register(registry);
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
