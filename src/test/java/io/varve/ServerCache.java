package io.varve;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.client.VarveClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.springframework.util.DigestUtils;
import org.springframework.util.FileSystemUtils;

/**
 * The executable jar, extracted as in the image, with an AOT cache of the JVM. The cache halves the
 * time of a start, and the tests start more than a hundred servers. Both are kept until the jar or
 * the JDK changes.
 */
final class ServerCache {
  private static final Path DIRECTORY = Path.of("target", "server").toAbsolutePath();
  private static final Path AOT_CACHE = DIRECTORY.resolve("server.aot");

  /** That training takes half as long again, which only a tier with many clusters repays. */
  private static final boolean WITH_CLUSTER = "system".equals(System.getProperty("varve.tier"));

  private final Path executableJar;
  private final String input;

  ServerCache(Path executableJar) {
    this.executableJar = executableJar;
    try (InputStream bytes = Files.newInputStream(executableJar)) {
      input = DigestUtils.md5DigestAsHex(bytes) + " " + Runtime.version() + " " + DIRECTORY;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the jar of the application, whose manifest names the libraries. */
  Path jar() {
    OncePerBuild.run("server-jars", input, this::extract);
    return DIRECTORY.resolve(executableJar.getFileName());
  }

  /** Returns the options of a JVM that uses the cache. If it cannot, it only starts more slowly. */
  List<String> options() {
    OncePerBuild.run("server-cache", input + " " + WITH_CLUSTER, ServerCache::train);
    return List.of("-XX:AOTCache=" + AOT_CACHE, "-Xlog:aot=off", "-Xlog:cds=off");
  }

  private void extract() {
    List<String> command =
        List.of(
            ServerProcess.javaTool("java"),
            "-Djarmode=tools",
            "-jar",
            executableJar.toString(),
            "extract",
            "--destination",
            DIRECTORY.toString());
    try {
      FileSystemUtils.deleteRecursively(DIRECTORY);
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      assertThat(process.onExit().join().exitValue()).as(output).isZero();
      unpackRocksDb(DIRECTORY.resolve("lib"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Puts RocksDB's libraries for Linux where the archive has them, to shorten each start. */
  private static void unpackRocksDb(Path lib) throws IOException {
    Path directory = Files.createDirectory(lib.resolve("native"));
    try (var jars = Files.newDirectoryStream(lib, "rocksdbjni-*.jar");
        var jar = FileSystems.newFileSystem(jars.iterator().next())) {
      for (String platform : List.of("linux64.so", "linux-aarch64.so")) {
        Files.copy(
            jar.getPath("librocksdbjni-" + platform),
            directory.resolve("librocksdbjnijni-" + platform));
      }
    }
  }

  private static void train() {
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

  /**
   * Has a server serve some requests and end, which is when the JVM writes the cache. In the system
   * tier it is a node of a cluster, so that the cache has the classes of Ratis too.
   */
  private static void train(Path directory) throws IOException, InterruptedException {
    // As packaging/image/bin/train-cache does; other collectors can read what this one writes.
    List<String> options = List.of("-XX:+UseG1GC", "-XX:AOTCacheOutput=" + AOT_CACHE);
    List<String> command = ServerProcess.commandWithoutCache(options);
    String[] settings = WITH_CLUSTER ? ServerProcess.clusterOfOne() : new String[0];
    try (ServerProcess server = ServerProcess.run(directory, "server", command, settings)) {
      server.awaitStarted();
      if (WITH_CLUSTER) {
        server.awaitLeader();
      }
      // Not through Api, whose libraries the tests of the starter lack.
      try (var client = VarveClient.connect(URI.create("http://127.0.0.1:" + server.port()))) {
        client.put("key", "value");
        assertThat(client.get("key")).isPresent();
      }
      server.terminate();
      var _ = server.awaitExit();
    }
  }
}
