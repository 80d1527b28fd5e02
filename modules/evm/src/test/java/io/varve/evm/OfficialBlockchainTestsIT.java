package io.varve.evm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.tukaani.xz.XZInputStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs Ethereum's official blockchain tests through the store. {@code
 * -Dvarve.evm.blockchain-tests=FILE} names another archive of them.
 */
@Tag("system")
final class OfficialBlockchainTestsIT {
  private static final String OWN_ARCHIVE = "modules/evm/fixtures/eest-5.4.0.tar.xz";

  @Test
  @SuppressWarnings("SystemOut") // the counts belong in the report of the build
  void everyCase_passes(@TempDir Path directory) throws IOException {
    Path file = Path.of(System.getProperty("varve.evm.blockchain-tests", OWN_ARCHIVE));
    Map<String, Integer> passed = new TreeMap<>();
    List<String> failures = new ArrayList<>();
    try (var store = new TestChain(directory);
        var archive =
            new TarArchiveInputStream(
                new XZInputStream(new BufferedInputStream(Files.newInputStream(file))))) {
      for (var entry = archive.getNextEntry(); entry != null; entry = archive.getNextEntry()) {
        if (entry.getName().matches(".*blockchain_tests/.*\\.json")) {
          JsonMapper.shared()
              .readTree(archive.readAllBytes())
              .forEachEntry((name, test) -> run(store, name, test, passed, failures));
        }
      }
    }

    System.out.println("Blockchain tests passed: " + passed + "; failed: " + failures.size());
    assertThat(failures).isEmpty();
    assertThat(passed).containsKeys("Cancun", "Prague", "Osaka");
  }

  private static void run(
      TestChain store,
      String name,
      JsonNode test,
      Map<String, Integer> passed,
      List<String> failures) {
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
