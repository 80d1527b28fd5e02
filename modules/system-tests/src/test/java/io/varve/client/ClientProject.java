package io.varve.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.varve.OncePerBuild;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import org.springframework.util.FileSystemUtils;

/** An empty project, in which the wheel or the npm archive of this build is installed. */
public enum ClientProject {
  PYTHON("python", "python3 -c 'import httpx, hatchling, websockets'", inVenvOf("python3")),
  NEWEST_PYTHON(
      "python",
      "\"$ROOT/target/python-newest/bin/python\" -c 'import httpx, websockets'",
      inVenvOf("\"$ROOT/target/python-newest/bin/python\"")),
  TYPESCRIPT(
      "typescript",
      "node -e 'process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)'",
      "echo '{\"type\":\"module\"}' >package.json && npm install --prefer-offline --no-audit"
          + " ./*.tgz");

  private static final Path ROOT = Path.of("").toAbsolutePath();

  private final String language;
  private final String probe;
  private final String installation;

  ClientProject(String language, String probe, String installation) {
    this.language = language;
    this.probe = probe;
    this.installation = installation;
  }

  /**
   * Builds and installs the package, once in each build. Skips the test if the interpreter is
   * missing, and fails the test in CI.
   */
  public ClientProject installed() throws IOException {
    Files.createDirectories(directory());
    // Not in the project, which another test may be making anew.
    boolean hasInterpreter =
        shell(probe, Map.of()).directory(null).start().onExit().join().exitValue() == 0;
    if ("true".equals(System.getenv("CI"))) {
      assertThat(hasInterpreter).as(probe).isTrue();
    }
    assumeThat(hasInterpreter).as(probe).isTrue();
    OncePerBuild.run(
        "client-" + directory().getFileName(),
        () -> {
          try {
            FileSystemUtils.deleteRecursively(directory());
            Files.createDirectories(directory());
            run("\"$ROOT/packaging/clients\" . " + language + " && " + installation, Map.of());
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    return this;
  }

  public Path directory() {
    return ROOT.resolve("target/clients").resolve(name().toLowerCase(Locale.ROOT));
  }

  private static String inVenvOf(String python) {
    return python
        + " -m venv --system-site-packages venv && venv/bin/pip install --no-index ./*.whl";
  }

  /** Returns a shell in the project. Its variable {@code ROOT} names the repository. */
  public ProcessBuilder shell(String script, Map<String, String> variables) {
    var builder = new ProcessBuilder("bash", "-ec", script).directory(directory().toFile());
    Map<String, String> environment = builder.environment();
    environment.putAll(variables);
    environment.put("ROOT", ROOT.toString());
    environment.put("no_proxy", "127.0.0.1");
    environment.put(
        "PATH",
        String.join(
            File.pathSeparator,
            directory().resolve("venv/bin").toString(),
            ROOT.resolve("target/python/bin").toString(),
            ROOT.resolve("target/node/bin").toString(),
            System.getenv("PATH")));
    return builder;
  }

  /** Runs a script in the project, which must succeed, and returns its output. */
  public String run(String script, Map<String, String> variables) throws IOException {
    Process process = shell(script, variables).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.onExit().join().exitValue()).as(output).isZero();
    return output;
  }
}
