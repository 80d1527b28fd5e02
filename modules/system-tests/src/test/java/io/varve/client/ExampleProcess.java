package io.varve.client;

import static io.varve.ServerProcess.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A command of the example for Python or for Node.js. */
final class ExampleProcess implements AutoCloseable {
  private final Process process;
  private final Path output;

  /** Starts a command; {@code language} is {@code python} or {@code node}. */
  ExampleProcess(String language, String command, URI server, Path directory) throws IOException {
    output = Files.createTempFile(directory, language, ".log");
    ProcessBuilder builder =
        language.equals("python")
            ? new ProcessBuilder("python3", "docs/examples/client.py", command)
            : new ProcessBuilder("node", "docs/examples/client.mjs", command);
    builder.environment().put("VARVE_URL", server.toString());
    builder.environment().put("no_proxy", "127.0.0.1");
    process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
  }

  /** Skips the test if an interpreter is missing; fails it in CI. */
  static void requireInterpreters() throws IOException, InterruptedException {
    Process check = new ProcessBuilder("sh", "-c", "command -v python3 && command -v node").start();
    boolean areInstalled = check.waitFor() == 0;
    if ("true".equals(System.getenv("CI"))) {
      assertThat(areInstalled).as("python3 and node are installed").isTrue();
    }
    assumeThat(areInstalled).as("python3 or node is missing").isTrue();
  }

  List<String> lines() throws IOException {
    return Files.readAllLines(output);
  }

  /** Waits for a line that matches, and returns it. */
  String awaitLine(String regex) throws IOException {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> assertThat(lines()).anyMatch(l -> l.matches(regex)));
    return lines().stream().filter(line -> line.matches(regex)).findFirst().orElseThrow();
  }

  void pressEnter() throws IOException {
    try (var input = process.getOutputStream()) {
      input.write('\n');
    }
  }

  void awaitSuccess() throws IOException, InterruptedException {
    assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).as("%s", lines()).isTrue();
    assertThat(process.exitValue()).as("%s", lines()).isZero();
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
  }
}
