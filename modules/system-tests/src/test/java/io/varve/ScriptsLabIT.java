package io.varve;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the trials that are shell scripts, so that they belong to shards of the lab. */
@Tag("lab")
final class ScriptsLabIT {
  private static final Logger log = LoggerFactory.getLogger(ScriptsLabIT.class);

  /** The last commit of version 0.5.0. */
  private static final String PREVIOUS_VERSION = "fbab819b";

  private static final String JAR = System.getProperty("varve.server.jar");
  private static final Duration PATIENCE = Duration.ofHours(2);

  @Test
  void upgrade_fromThePreviousVersion_keepsStoreBackupAndCluster(@TempDir Path directory)
      throws Exception {
    String output = run(directory, "modules/system-tests/upgrade-trial", PREVIOUS_VERSION, JAR);

    assertThat(output).contains("The store is upgraded", "is restored", "The cluster is upgraded");
  }

  @Test
  void alertDrill_firesAndClearsEachAlert(@TempDir Path directory) throws Exception {
    String output = run(directory, "modules/system-tests/alert-drill/run");

    assertThat(output).contains("| VarveDown |").doesNotContain("**never**");
  }

  /** Runs a script, demands that the script succeeds, and returns its output. */
  private static String run(Path directory, String... command)
      throws IOException, InterruptedException {
    Path file = directory.resolve("output.log");
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("VARVE_JAR", JAR);
    Process script = builder.redirectErrorStream(true).redirectOutput(file.toFile()).start();
    try {
      boolean hasEnded = script.waitFor(PATIENCE);
      String output = Files.readString(file);
      log.info("{} printed:\n{}", command[0], output);
      assertThat(hasEnded).as("%s ends:%n%s", List.of(command), output).isTrue();
      assertThat(script.exitValue()).as(output).isZero();
      return output;
    } finally {
      script.destroy();
    }
  }
}
