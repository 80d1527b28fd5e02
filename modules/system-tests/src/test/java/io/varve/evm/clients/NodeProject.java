package io.varve.evm.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.varve.OncePerBuild;
import io.varve.evm.Token;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.json.JsonMapper;

/** A folder of {@code src/test/resources} with scripts and contracts, and its npm packages. */
final class NodeProject {
  /** Hardhat 2 and the client libraries. */
  static final NodeProject CLIENTS = new NodeProject("evm-clients", 18);

  /** Hardhat 3 and Foundry. */
  static final NodeProject TOOLS = new NodeProject("evm-tools", 22);

  static final String HARDHAT = "node_modules/.bin/hardhat";

  /** CI installs a newer Node.js here than Debian has. */
  private static final Path NEWER_NODE = Path.of("target", "node", "bin").toAbsolutePath();

  private static final int PATIENCE_MINUTES = 30;

  private final String name;
  private final int leastNodeVersion;
  private final Path directory;

  private NodeProject(String name, int leastNodeVersion) {
    this.name = name;
    this.leastNodeVersion = leastNodeVersion;
    this.directory = Path.of("target", name);
  }

  /**
   * Installs the packages and compiles the contracts, once in a build. Without a Node.js that is
   * new enough, it skips the test, or fails it in CI.
   */
  void prepare() {
    if (!"true".equals(System.getenv("CI"))) {
      assumeThat(nodeVersion())
          .as("the version of Node.js, without which %s goes untested", name)
          .isGreaterThanOrEqualTo(leastNodeVersion);
    }
    OncePerBuild.run(
        name,
        () -> {
          copySources();
          run("", "npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund");
          run("", HARDHAT, "compile");
        });
  }

  /** Returns the creation code of a contract, in hexadecimal with {@code 0x}. */
  String bytecode(String contract) {
    Path artifact =
        directory.resolve("artifacts", "contracts", contract + ".sol", contract + ".json");
    return JsonMapper.shared().readTree(artifact).get("bytecode").asString();
  }

  /** Returns the address of the development chain of the server on {@code port}. */
  static String chainUrl(int port) {
    return "http://127.0.0.1:" + port + "/v1/evm/dev";
  }

  /** Runs a command against the server on {@code port}, expects success, and returns the output. */
  String run(int port, String... command) {
    return run(chainUrl(port), command);
  }

  /** Does the same against the chain at {@code url}. */
  String run(String url, String... command) {
    try {
      Path output = Files.createTempFile(directory, "output", ".log");
      ProcessBuilder builder =
          builder(command).directory(directory.toFile()).redirectOutput(output.toFile());
      builder.environment().put("VARVE_RPC_URL", url);
      Process process = builder.start();
      process.onExit().completeOnTimeout(process, PATIENCE_MINUTES, TimeUnit.MINUTES).join();
      int exitCode = process.destroyForcibly().onExit().join().exitValue();
      String text = Files.readString(output);
      assertThat(exitCode).as("%s: %s", List.of(command), text).isZero();
      Files.delete(output);
      return text;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts a command, which the caller must stop. */
  Process start(String... command) throws IOException {
    return builder(command)
        .directory(directory.toFile())
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  /** Java would look the program up in its own path, and {@code env} does so in the new one. */
  private static ProcessBuilder builder(String... command) {
    var builder = new ProcessBuilder(Stream.concat(Stream.of("env"), Stream.of(command)).toList());
    builder
        .environment()
        .merge("PATH", NEWER_NODE.toString(), (old, first) -> first + File.pathSeparator + old);
    return builder.redirectErrorStream(true);
  }

  private void copySources() {
    try {
      FileSystemUtils.deleteRecursively(directory);
      FileSystemUtils.copyRecursively(
          Path.of("modules/system-tests/src/test/resources", name), directory);
      if (name.equals(CLIENTS.name)) {
        Files.copy(
            Token.BYTECODE.resolveSibling("Token.sol"),
            directory.resolve("contracts", "Token.sol"));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the major version of Node.js, or 0 if there is none. */
  private static int nodeVersion() {
    try {
      String version =
          new String(
              builder("node", "--version").start().getInputStream().readAllBytes(),
              StandardCharsets.UTF_8);
      return version.startsWith("v")
          ? Integer.parseInt(version.substring(1, version.indexOf('.')))
          : 0;
    } catch (IOException _) {
      return 0;
    }
  }
}
