package io.varve.evm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Locates Ethereum's official test fixtures, which are not part of this repository. */
public final class OfficialFixtures {
  private static final String SKIPPED =
      "Skipped Ethereum's official tests. Get the fixtures of tests-v5.4.0 from"
          + " https://github.com/ethereum/execution-specs, and name their directory with"
          + " -Dvarve.evm.tests=DIR.";

  private OfficialFixtures() {}

  /** Returns the directory in {@code -Dvarve.evm.tests}, or skips the test if there is none. */
  public static Path directory() {
    String name = System.getProperty("varve.evm.tests");
    if (name == null) {
      // Maven shows no reason for a skipped test, and sends System.err to a file.
      new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8)
          .println(SKIPPED);
      return abort(SKIPPED);
    }
    Path directory = Path.of(name);
    assertThat(directory).as("-Dvarve.evm.tests").isDirectory();
    return directory;
  }
}
