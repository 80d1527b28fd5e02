package io.varve.health;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.boot.actuate.info.Info;
import org.springframework.boot.actuate.info.InfoContributor;

/**
 * Reports the allocator of native memory in {@code /actuator/info}. With the C library's allocator,
 * a process may grow far above its memory budget, so the allocator is the first thing to check.
 */
public final class AllocatorInfoContributor implements InfoContributor {
  private final String allocator;

  /**
   * Creates the contributor.
   *
   * @param maps the memory map of this process, {@code /proc/self/maps} on Linux; read once, since
   *     an allocator does not change
   */
  public AllocatorInfoContributor(Path maps) {
    this.allocator = allocator(maps);
  }

  private static String allocator(Path maps) {
    try (Stream<String> lines = Files.lines(maps)) {
      return lines.anyMatch(line -> line.contains("libjemalloc")) ? "jemalloc" : "system";
    } catch (IOException _) {
      return "unknown"; // no Linux
    }
  }

  @Override
  public void contribute(Info.Builder builder) {
    builder.withDetail("memory", Map.of("allocator", allocator));
  }
}
