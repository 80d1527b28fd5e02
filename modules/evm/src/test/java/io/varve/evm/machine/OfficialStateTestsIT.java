package io.varve.evm.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.evm.OfficialFixtures;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs Ethereum's official state tests: those that {@link OfficialFixtures} locates. See {@link
 * StateSuite} for the files.
 */
@Tag("system")
final class OfficialStateTestsIT {
  /** Some tests have a trillion gas, and spend it on memory. */
  private static final int HEAP_MEGABYTES = 4096;

  @Test
  @SuppressWarnings("SystemOut") // the counts belong in the report of the build
  void everyCase_passes(@TempDir Path directory) throws Exception {
    Path tests = OfficialFixtures.directory();

    String report = PlainJvm.run(directory, HEAP_MEGABYTES, StateSuite.class, tests.toString());

    System.out.println(report);
    assertThat(report).contains("PRAGUE=", "OSAKA=", "; failed: 0");
  }
}
