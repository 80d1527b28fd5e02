package io.varve.faults.soak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The file with one line for each part. The first two columns identify the part. */
record SoakRecord(Path file) {
  private static final String HEADER =
      "started,store,build,nodes,memory,cycles,seconds,operations,peak MiB,peak anonymous MiB,"
          + "server cores,driver cores,verdict";
  private static final int SECONDS = List.of(HEADER.split(",", -1)).indexOf("seconds");
  private static final double SECONDS_PER_HOUR = 3600;

  /** Adds the line of a part, or replaces it. */
  void write(List<?> columns) throws IOException {
    String line =
        columns.stream()
            .map(column -> column.toString().replaceAll("[,\"\\s]+", " "))
            .collect(Collectors.joining(","));
    List<String> lines = new ArrayList<>(lines());
    lines.removeIf(other -> other.startsWith(columns.get(0) + "," + columns.get(1) + ","));
    lines.add(line);
    Files.createDirectories(file.resolveSibling("."));
    Ledger.replace(file, String.join("\n", lines) + "\n");
  }

  /** Returns the hours of all parts that have not failed. */
  double hours() throws IOException {
    return lines().stream()
        .skip(1)
        .map(line -> List.of(line.split(",", -1)))
        .filter(columns -> columns.size() > SECONDS && !columns.getLast().startsWith("FAIL"))
        .mapToDouble(columns -> Long.parseLong(columns.get(SECONDS)) / SECONDS_PER_HOUR)
        .sum();
  }

  private List<String> lines() throws IOException {
    return Files.exists(file) ? Files.readAllLines(file) : List.of(HEADER);
  }
}
