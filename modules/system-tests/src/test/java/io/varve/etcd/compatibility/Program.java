package io.varve.etcd.compatibility;

import static io.varve.ServerProcess.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A running program whose output goes to a file. It ends by itself after an hour. */
public final class Program implements AutoCloseable {
  /** Where {@code .ci/run} unpacks etcd 3.5.16. The path may have another version. */
  static final String ETCD = "target/etcd/bin/etcd";

  static final String ETCDCTL = "target/etcd/bin/etcdctl";

  private final List<String> command;
  private final Process process;
  private final Path log;

  private Program(List<String> command, Process process, Path log) {
    this.command = command;
    this.process = process;
    this.log = log;
  }

  /**
   * Returns the first of the programs that is installed. Without one, it skips the test, or fails
   * it in CI.
   *
   * @param candidates paths, or names to look for on the path
   */
  public static String find(String... candidates) {
    Optional<Path> found =
        Stream.of(candidates).flatMap(Program::places).filter(Files::isExecutable).findFirst();
    String need = "needs " + String.join(" or ", candidates) + ", which .ci/run installs";
    if ("true".equals(System.getenv("CI"))) {
      assertThat(found).as(need).isPresent();
    }
    assumeTrue(found.isPresent(), need);
    return found.orElseThrow().toAbsolutePath().toString();
  }

  private static Stream<Path> places(String program) {
    return program.contains("/")
        ? Stream.of(Path.of(program))
        : Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
            .map(directory -> Path.of(directory, program));
  }

  /** Starts a program in {@code directory}, which also gets its log. */
  static Program start(Path directory, String program, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("timeout", "--foreground", "1h", program));
    command.addAll(List.of(arguments));
    Path log = Files.createTempFile(directory, "output", ".log");
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    return new Program(
        command, builder.redirectErrorStream(true).redirectOutput(log.toFile()).start(), log);
  }

  /** Writes the whole standard input. */
  Program type(String input) throws IOException {
    try (OutputStream stream = process.getOutputStream()) {
      stream.write(input.getBytes(UTF_8));
    }
    return this;
  }

  /** Returns the standard output and the standard error so far. */
  String output() throws IOException {
    return new String(Files.readAllBytes(log), UTF_8);
  }

  void awaitOutput(String text) {
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(output()).contains(text));
  }

  /** Waits for the end, and returns the exit code. */
  int awaitExit(Duration patience) throws IOException, InterruptedException {
    try {
      assertThat(process.waitFor(patience)).as("%s ends: %s", command, output()).isTrue();
      return process.exitValue();
    } finally {
      close();
    }
  }

  /** Waits for the end, demands success, and returns the output. */
  String finish() throws IOException, InterruptedException {
    assertThat(awaitExit(PATIENCE)).as("%s: %s", command, output()).isZero();
    return output();
  }

  /** Sends {@code SIGTERM}, which {@code timeout} passes on. */
  void terminate() {
    process.destroy();
  }

  /** Kills the program and its children. */
  @Override
  public void close() {
    process.descendants().toList().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
  }
}
