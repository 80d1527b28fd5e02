package io.varve.evm.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.varve.OncePerBuild;
import io.varve.evm.Token;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.json.JsonMapper;

/** The scripts and contracts of {@code src/test/resources/evm-clients}, with their npm packages. */
final class NodeProject {
  static final String HARDHAT = "node_modules/.bin/hardhat";

  private static final Path SOURCES =
      Path.of("modules/system-tests/src/test/resources/evm-clients");
  private static final Path TARGET = Path.of("target", "evm-clients");
  private static final int PATIENCE_MINUTES = 30;

  private NodeProject() {}

  /**
   * Installs the packages and compiles the contracts, once in a build. Without Node.js, it skips
   * the test, or fails it in CI.
   */
  static void prepare() {
    if (!"true".equals(System.getenv("CI"))) {
      assumeThat(isNpmInstalled())
          .as("node and npm are missing, so the clients of the EVM go untested")
          .isTrue();
    }
    OncePerBuild.run(
        "evm-clients",
        () -> {
          copySources();
          run(Map.of(), "npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund");
          run(Map.of(), HARDHAT, "compile");
        });
  }

  /** Returns the creation code of a contract, in hexadecimal with {@code 0x}. */
  static String bytecode(String contract) {
    Path artifact = TARGET.resolve("artifacts", "contracts", contract + ".sol", contract + ".json");
    return JsonMapper.shared().readTree(artifact).get("bytecode").asString();
  }

  /** Returns the address of the development chain of the server on {@code port}. */
  static String chainUrl(int port) {
    return "http://127.0.0.1:" + port + "/v1/evm/dev";
  }

  /** Runs a command against the server on {@code port}, expects success, and returns the output. */
  static String run(int port, String... command) {
    return run(Map.of("VARVE_RPC_URL", chainUrl(port)), command);
  }

  private static String run(Map<String, String> environment, String... command) {
    try {
      Path output = Files.createTempFile(TARGET, "output", ".log");
      ProcessBuilder builder = new ProcessBuilder(command).directory(TARGET.toFile());
      builder.environment().putAll(environment);
      Process process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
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

  private static void copySources() {
    try {
      FileSystemUtils.deleteRecursively(TARGET);
      FileSystemUtils.copyRecursively(SOURCES, TARGET);
      Files.copy(
          Token.BYTECODE.resolveSibling("Token.sol"), TARGET.resolve("contracts", "Token.sol"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isNpmInstalled() {
    try {
      return new ProcessBuilder("npm", "--version").start().onExit().join().exitValue() == 0;
    } catch (IOException _) {
      return false;
    }
  }
}
