package io.varve.installation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.OncePerBuild;
import io.varve.ServerProcess;
import io.varve.cli.files.DraftFile;
import io.varve.testing.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.json.JsonMapper;

/**
 * The npm package oidc-provider as a process, with the public client {@code varve}. Every login and
 * password is accepted.
 */
public final class IdentityProvider implements AutoCloseable {
  /** Short, so that every test sees renewals. */
  private static final int TOKEN_SECONDS = 20;

  private static final Path SOURCES = Path.of("src", "test", "resources", "identity-provider");
  private static final Path INSTALLED = Path.of("target", "identity-provider");

  /** The Node.js of the system tier, because that of Debian 12 is too old. */
  private static final Path NEWER_NODE = Path.of("target", "node", "bin", "node").toAbsolutePath();

  private final int port = FreePorts.find(1).getFirst();
  private final Map<String, List<String>> groups =
      new TreeMap<>(
          Map.of("ada", List.of("payments"), "bob", List.of("web"), "root", List.of("platform")));
  private final Path people;
  private final Process process;

  /** Starts a provider for the consoles of the servers at these URLs. */
  public IdentityProvider(Path directory, String... servers) throws IOException {
    OncePerBuild.run(
        "identity-provider",
        Files.readString(SOURCES.resolve("package-lock.json"))
            + Files.readString(SOURCES.resolve("provider.mjs")),
        IdentityProvider::install);
    people = directory.resolve("people.json").toAbsolutePath();
    setGroups("guest");
    List<String> command =
        new ArrayList<>(
            List.of(
                Files.exists(NEWER_NODE) ? NEWER_NODE.toString() : "node",
                "provider.mjs",
                "" + port,
                people.toString(),
                "" + TOKEN_SECONDS));
    Stream.of(servers).forEach(server -> command.add(server + "/console/"));
    Path log = directory.resolve("provider.log");
    process =
        new ProcessBuilder(command)
            .directory(INSTALLED.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    await()
        .atMost(ServerProcess.PATIENCE)
        .untilAsserted(() -> assertThat(log).content().contains("Listening"));
  }

  private static void install() {
    try {
      FileSystemUtils.copyRecursively(SOURCES, INSTALLED);
      Process npm =
          new ProcessBuilder("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund")
              .directory(INSTALLED.toFile())
              .redirectErrorStream(true)
              .start();
      String output = new String(npm.getInputStream().readAllBytes(), UTF_8);
      assertThat(npm.onExit().join().exitValue()).as(output).isZero();
    } catch (IOException e) {
      throw new UncheckedIOException("The identity provider needs Node.js and npm.", e);
    }
  }

  public String uri() {
    return "http://127.0.0.1:" + port;
  }

  /** Sets the groups that the next tokens of a person have. */
  public void setGroups(String login, String... names) throws IOException {
    groups.put(login, List.of(names));
    DraftFile.write(people, JsonMapper.shared().writeValueAsString(groups));
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
