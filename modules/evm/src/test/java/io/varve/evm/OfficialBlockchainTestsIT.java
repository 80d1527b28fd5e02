package io.varve.evm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.tukaani.xz.XZInputStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs Ethereum's official blockchain tests through the store. It reads the {@code .json} files of
 * a folder {@code blockchain_tests}, in the directory of {@link OfficialFixtures} or in a {@code
 * .tar.xz} or {@code .tar.gz} there.
 */
@Tag("system")
final class OfficialBlockchainTestsIT {
  private final Map<String, Integer> passed = new TreeMap<>();
  private final List<String> failures = new ArrayList<>();

  @Test
  @SuppressWarnings("SystemOut") // the counts belong in the report of the build
  void everyCase_passes(@TempDir Path directory) throws IOException {
    Path fixtures = OfficialFixtures.directory();
    try (var store = new TestChain(directory);
        Stream<Path> files = Files.walk(fixtures, FileVisitOption.FOLLOW_LINKS)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        try (var in = new BufferedInputStream(Files.newInputStream(file))) {
          read(store, file.toString(), in);
        }
      }
    }

    System.out.println("Blockchain tests passed: " + passed + "; failed: " + failures.size());
    assertThat(failures).isEmpty();
    assertThat(passed).containsKeys("Cancun", "Prague", "Osaka");
  }

  private void read(TestChain store, String file, InputStream in) throws IOException {
    if (file.endsWith(".tar.xz")) {
      readArchive(store, new XZInputStream(in));
    } else if (file.endsWith(".tar.gz")) {
      readArchive(store, new GZIPInputStream(in));
    } else if (file.matches(".*blockchain_tests/.*\\.json")) {
      JsonMapper.shared()
          .readTree(in.readAllBytes())
          .forEachEntry((name, test) -> run(store, name, test));
    }
  }

  private void readArchive(TestChain store, InputStream in) throws IOException {
    try (var archive = new TarArchiveInputStream(in)) {
      for (var entry = archive.getNextEntry(); entry != null; entry = archive.getNextEntry()) {
        read(store, entry.getName(), archive);
      }
    }
  }

  private void run(TestChain store, String name, JsonNode test) {
    if (!BlockchainFixture.isSupported(test)) {
      passed.merge("(not run)", 1, Integer::sum);
      return;
    }
    try (var fixture = new BlockchainFixture(store, name, test)) {
      fixture.run();
      passed.merge(test.path("network").asString(), 1, Integer::sum);
    } catch (AssertionError | RuntimeException e) {
      failures.add(name + ": " + e);
    }
  }
}
