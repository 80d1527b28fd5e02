package io.varve;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.web.Api;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.springframework.util.FileSystemUtils;

/**
 * The classes of the server as the JVM has read and linked them in an earlier run. They halve the
 * time of a start, and the integration tests start more than a hundred servers.
 */
final class ServerCache {
  private static final Path FILE = Path.of("target", "server.aot").toAbsolutePath();
  private static final Path EXTRACTED = Path.of("target", "server").toAbsolutePath();

  private ServerCache() {}

  /** Extracts the executable jar, as the image does, and returns the jar that names the others. */
  static Path extract(String jar) {
    OncePerBuild.run(
        "server-jars",
        () -> {
          FileSystemUtils.deleteRecursively(EXTRACTED.toFile());
          String java = ServerProcess.javaTool("java");
          ProcessBuilder command =
              new ProcessBuilder(
                  java, "-Djarmode=tools", "-jar", jar, "extract", "--destination", "" + EXTRACTED);
          try {
            Process process = command.redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            assertThat(process.onExit().join().exitValue()).as(output).isZero();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    return EXTRACTED.resolve(Path.of(jar).getFileName());
  }

  /** The options of a JVM that uses the cache. If it cannot, it only starts more slowly. */
  static List<String> options() {
    OncePerBuild.run("server-cache", ServerCache::make);
    return List.of("-XX:AOTCache=" + FILE, "-Xlog:aot=off", "-Xlog:cds=off");
  }

  private static void make() {
    try {
      Path directory = Files.createTempDirectory("varve-training-");
      train(directory);
      FileSystemUtils.deleteRecursively(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Has a server answer some requests and end, which is when the JVM writes the cache. */
  private static void train(Path directory) throws IOException, InterruptedException {
    // As docker/bin/train-cache does; other collectors can read what this one writes.
    List<String> options = List.of("-XX:+UseG1GC", "-XX:AOTCacheOutput=" + FILE);
    List<String> command = ServerProcess.commandWithoutCache(options);
    try (ServerProcess server = ServerProcess.run(directory, "server", command)) {
      Api api = server.awaitStarted().api();
      assertThat(api.put("/v1/kv/key", "value").status()).isEqualTo(201);
      assertThat(api.get("/v1/kv/key").status()).isEqualTo(200);
      assertThat(api.get("/actuator/prometheus").status()).isEqualTo(200);
      server.terminate();
      var _ = server.awaitExit();
    }
  }
}
