package io.varve.evm.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs Ethereum's official state tests, which are not part of this repository. {@code
 * -Dvarve.evm.tests=DIR} names a directory with archives or JSON files, see {@link StateSuite}.
 */
@Tag("system")
final class OfficialStateTestsIT {
  /** Some tests have a trillion gas, and spend it on memory. */
  private static final int HEAP_MEGABYTES = 4096;

  @Test
  @SuppressWarnings("SystemOut") // the counts belong in the report of the build
  void everyCase_passes(@TempDir Path directory) throws Exception {
    String named = System.getProperty("varve.evm.tests");
    Path tests = Path.of(named == null ? "../shared/evm" : named);
    assumeTrue(
        Files.exists(tests),
        "No state tests in " + tests + ". Name their directory with -Dvarve.evm.tests=DIR.");

    String report = PlainJvm.run(directory, HEAP_MEGABYTES, StateSuite.class, tests.toString());

    System.out.println(report);
    assertThat(report).contains("; failed: 0");
  }
}
