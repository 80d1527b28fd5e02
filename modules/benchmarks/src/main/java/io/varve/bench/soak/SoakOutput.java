package io.varve.bench.soak;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import tools.jackson.databind.json.JsonMapper;

/** The files that the runs on a store leave: one for each part, and a report of them all. */
final class SoakOutput {
  private static final JsonMapper JSON = JsonMapper.builder().build();

  private final Path directory;

  private SoakOutput(Path directory) {
    this.directory = directory;
  }

  /** Output to a directory, which is made if it is not there. */
  static SoakOutput in(Path directory) throws IOException {
    Files.createDirectories(directory);
    return new SoakOutput(directory);
  }

  /** The parts that were saved here, in order. */
  List<SoakPart> parts() {
    List<SoakPart> parts = new ArrayList<>();
    while (Files.exists(file(parts.size()))) {
      parts.add(JSON.readValue(file(parts.size()), SoakPart.class));
    }
    return parts;
  }

  /** Saves a part in one step, so that a kill leaves either this state of it or the one before. */
  void save(int index, SoakPart part) {
    try {
      Path draft = directory.resolve("part.tmp");
      Files.write(draft, JSON.writeValueAsBytes(part), CREATE, TRUNCATE_EXISTING, SYNC);
      Files.move(draft, file(index), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path file(int index) {
    return directory.resolve("part-" + (index + 1) + ".json");
  }

  /** Writes the report, samples and charts of all saved parts; where the report is. */
  Path write() throws IOException {
    List<SoakPart> parts = parts();
    List<Sample> samples = new ArrayList<>();
    for (SoakPart part : parts) {
      double before = samples.isEmpty() ? 0 : samples.getLast().elapsedSeconds();
      part.result().samples().forEach(sample -> samples.add(sample.after(before)));
    }
    Files.writeString(directory.resolve("soak-report.csv"), SampleCsv.of(samples));
    SequencedMap<String, String> charts = SoakCharts.of(samples);
    for (Map.Entry<String, String> chart : charts.entrySet()) {
      Files.writeString(directory.resolve(chart.getKey()), chart.getValue());
    }
    Path report = directory.resolve("soak-report.md");
    String text = SoakReport.markdown(parts, charts.sequencedKeySet());
    return Files.writeString(report, text);
  }
}
