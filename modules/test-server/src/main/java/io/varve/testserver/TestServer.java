package io.varve.testserver;

import io.varve.spring.VarveConnectionDetails;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ClassPathResource;
import org.springframework.util.ClassUtils;
import org.springframework.util.FileSystemUtils;

/** The bean of {@link WithVarveServer}: the child process, and the connection to it. */
final class TestServer implements VarveConnectionDetails, AutoCloseable {
  private static final int JAVA_VERSION = 25;
  private static final String JAVA_HOME = "varve.test.java-home";
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
  private static final Pattern STARTED =
      Pattern.compile("(?s)Tomcat started on port (\\d+).*Started VarveApplication");

  /** Any other variable might be a setting that is meant for the application. */
  private static final Pattern INHERITED =
      Pattern.compile("(?i)PATH|SYSTEMROOT|LANG|LC_.*|LD_LIBRARY_PATH");

  private final Path directory;
  private final Process process;
  private final URI uri;

  TestServer(Environment environment) throws IOException, InterruptedException {
    Path java = findJava(environment.getProperty(JAVA_HOME));
    directory = Files.createTempDirectory(ServerMain.DIRECTORY_PREFIX).toAbsolutePath();
    try {
      process = launch(java);
    } catch (IOException e) {
      FileSystemUtils.deleteRecursively(directory);
      throw e;
    }
    try {
      uri = awaitStart();
    } catch (IOException | InterruptedException | RuntimeException e) {
      close();
      throw e;
    }
  }

  private static Path findJava(@Nullable String home) {
    if (home == null && Runtime.version().feature() < JAVA_VERSION) {
      throw new IllegalStateException(
          "Varve's test server needs Java %1$s. Run the tests on Java %1$s, or set %2$s or VARVE_TEST_JAVA_HOME to its directory."
              .formatted(JAVA_VERSION, JAVA_HOME));
    }
    return Path.of(home == null ? System.getProperty("java.home") : home, "bin", "java")
        .toAbsolutePath();
  }

  private Process launch(Path java) throws IOException {
    String main = ClassUtils.convertClassNameToResourcePath(ServerMain.class.getName()) + ".class";
    extract(main, directory.resolve("main").resolve(main));
    extract("io/varve/testserver/server.jar", directory.resolve("server.jar"));
    var builder =
        new ProcessBuilder(
            java.toString(),
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-Xmx512m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1", // starts sooner
            "-Djava.io.tmpdir=" + directory,
            "-cp",
            "server.jar" + File.pathSeparator + "main",
            ServerMain.class.getName(),
            "serve",
            "--server.address=127.0.0.1",
            "--server.port=0",
            "--varve.data-dir=data");
    builder.environment().keySet().removeIf(name -> !INHERITED.matcher(name).matches());
    return builder
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .redirectOutput(log().toFile())
        .start();
  }

  private static void extract(String resource, Path file) throws IOException {
    Files.createDirectories(file.getParent());
    try (InputStream in =
        new ClassPathResource(resource, TestServer.class.getClassLoader()).getInputStream()) {
      Files.copy(in, file);
    }
  }

  private Path log() {
    return directory.resolve("server.log");
  }

  private URI awaitStart() throws IOException, InterruptedException {
    long deadlineNanos = System.nanoTime() + START_TIMEOUT.toNanos();
    while (true) {
      boolean hasEnded = process.waitFor(50, TimeUnit.MILLISECONDS);
      String output = new String(Files.readAllBytes(log()), StandardCharsets.UTF_8);
      Matcher started = STARTED.matcher(output);
      if (!hasEnded && started.find()) {
        return URI.create("http://127.0.0.1:" + started.group(1));
      } else if (hasEnded || System.nanoTime() - deadlineNanos > 0) {
        throw new IllegalStateException(
            "Varve's test server, which needs Java %s, has not started. Its output:%n%s"
                .formatted(JAVA_VERSION, output));
      }
    }
  }

  @Override
  public List<URI> getUrls() {
    return List.of(uri);
  }

  @Override
  public void close() throws IOException {
    process.destroyForcibly().onExit().join();
    FileSystemUtils.deleteRecursively(directory);
  }
}
