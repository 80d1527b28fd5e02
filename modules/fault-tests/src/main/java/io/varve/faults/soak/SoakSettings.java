package io.varve.faults.soak;

import java.nio.file.Path;
import java.time.Duration;

/**
 * The options of a part; {@link SoakCommand} describes them.
 *
 * @param memory such as {@code 256M}, or empty
 */
record SoakSettings(
    Path launcher,
    Path directory,
    Duration duration,
    int rate,
    int nodes,
    String memory,
    boolean isQuick,
    String build) {

  long budgetBytes() {
    if (memory.isEmpty()) {
      return Long.MAX_VALUE;
    }
    long number = Long.parseLong(memory.substring(0, memory.length() - 1));
    return number << (memory.endsWith("G") ? 30 : 20);
  }
}
