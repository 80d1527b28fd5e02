package io.varve.evm.machine;

import io.varve.evm.model.Fork;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.jspecify.annotations.Nullable;
import org.tukaani.xz.XZInputStream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs the state tests in a file or below a directory: {@code .json}, {@code .tar.xz} and {@code
 * .tar.gz}. It holds one test in memory at a time. Cases of other forks are counted, and JSON that
 * is no state test is passed over.
 *
 * <p>A transaction must be refused exactly where a test expects an exception, and one of its faults
 * must be of the expected kind. The report marks names that {@code evm/exceptions.properties}
 * lacks.
 */
final class StateSuite {
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
          .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();
  private static final Map<String, Fork> FORKS =
      Map.of(
          "Shanghai",
          Fork.SHANGHAI,
          "Cancun",
          Fork.CANCUN,
          "Prague",
          Fork.PRAGUE,
          "Osaka",
          Fork.OSAKA);

  private final Map<Fork, Integer> passed = new EnumMap<>(Fork.class);
  private final Map<String, Integer> otherForks = new TreeMap<>();
  private final Map<String, Integer> refusals = new TreeMap<>();
  private final List<String> failures = new ArrayList<>();

  /** Prints the report for the path in the first argument, and exits with 0 if all cases pass. */
  @SuppressWarnings("SystemOut") // the report is the output of this program
  public static void main(String[] args) throws IOException {
    StateSuite suite = run(Path.of(args[0]));
    System.out.println(suite.report());
    System.exit(suite.succeeded() ? 0 : 1);
  }

  static StateSuite run(Path path) throws IOException {
    var suite = new StateSuite();
    try (Stream<Path> files = Files.walk(path, FileVisitOption.FOLLOW_LINKS)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        try (var in = new BufferedInputStream(Files.newInputStream(file))) {
          suite.read(file.toString(), in);
        }
      }
    }
    return suite;
  }

  boolean succeeded() {
    return failures.isEmpty() && !passed.isEmpty();
  }

  String report() {
    List<String> lines = new ArrayList<>(failures);
    refusals.forEach((pair, count) -> lines.add("Refused " + count + " times: " + pair));
    lines.add("Not run, as they are for other forks: " + otherForks);
    lines.add("State tests passed: " + passed + "; failed: " + failures.size());
    return String.join("\n", lines);
  }

  private void read(String name, InputStream in) throws IOException {
    if (name.endsWith(".tar.xz")) {
      readArchive(new XZInputStream(in));
    } else if (name.endsWith(".tar.gz") || name.endsWith(".tgz")) {
      readArchive(new GZIPInputStream(in));
    } else if (name.endsWith(".json")) {
      readJson(name, in);
    }
  }

  private void readArchive(InputStream in) throws IOException {
    try (var archive = new TarArchiveInputStream(in)) {
      for (var entry = archive.getNextEntry(); entry != null; entry = archive.getNextEntry()) {
        if (entry.isFile() && entry.getName().endsWith(".json")) {
          readJson(entry.getName(), archive);
        }
      }
    }
  }

  private void readJson(String file, InputStream in) {
    try (JsonParser parser = JSON.createParser(in)) {
      parser.nextToken();
      for (String name = parser.nextName(); name != null; name = parser.nextName()) {
        parser.nextToken();
        runTest(file + " " + name, JSON.readTree(parser));
      }
    } catch (JacksonException e) {
      failures.add("FAILED " + file + ": " + e.getMessage());
    }
  }

  private void runTest(String name, JsonNode test) {
    for (var post : test.path("post").properties()) {
      Fork fork = FORKS.get(post.getKey());
      for (JsonNode expected : post.getValue()) {
        if (fork == null) {
          otherForks.merge(post.getKey(), 1, Integer::sum);
          continue;
        }
        String mismatch = runCase(new StateFixture(test, fork, expected));
        if (mismatch == null) {
          passed.merge(fork, 1, Integer::sum);
        } else {
          failures.add(
              "FAILED " + name + " " + fork + " " + expected.path("indexes") + ": " + mismatch);
        }
      }
    }
  }

  private @Nullable String runCase(StateFixture fixture) {
    try {
      StateFixture.Verdict verdict = fixture.run();
      if (verdict.refusal() != null) {
        refusals.merge(fixture.expectedException() + " as " + verdict.refusal(), 1, Integer::sum);
      }
      return verdict.mismatch();
    } catch (RuntimeException | OutOfMemoryError e) {
      return e + " at " + Stream.of(e.getStackTrace()).limit(5).toList();
    }
  }
}
