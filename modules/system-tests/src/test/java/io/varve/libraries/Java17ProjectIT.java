package io.varve.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.ServerProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringBootVersion;

/**
 * Builds a separate Maven project on a JDK 17, with the dependencies that {@code
 * docs/use/java-client.md} shows, and runs its programs against a server.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class Java17ProjectIT {
  private static final String VERSION = System.getProperty("varve.version");
  private static final String TOKEN = "token-of-a-writer-and-operator";
  private static final Path SOURCES =
      Path.of("modules/system-tests/src/test/resources/java17-project");
  private static final Pattern DEPENDENCY =
      Pattern.compile("(?s)```xml\n(<dependency>.*?<artifactId>(.*?)</artifactId>.*?)```");

  /**
   * The project's local repository: the libraries of this build, and any downloads. Maven looks
   * here first, and only reads the developer's own repository.
   */
  private static final Path REPOSITORY =
      Path.of("modules/system-tests/target/java17-repository").toAbsolutePath();

  private final Path jdk;
  private final Path project;
  private final ServerProcess server;

  Java17ProjectIT(@TempDir Path directory) throws Exception {
    jdk = Jdk17.require();
    project = directory;
    byte[] hash = MessageDigest.getInstance("SHA-256").digest(TOKEN.getBytes(UTF_8));
    server =
        ServerProcess.launch(
            directory,
            "server",
            List.of("-Xmx256m"),
            "--varve.security.mode=token",
            "--varve.security.tokens.app.sha256=" + HexFormat.of().formatHex(hash),
            "--varve.security.tokens.app.roles=writer,operator");
  }

  @BeforeAll
  void build() throws Exception {
    install(Path.of("pom.xml"), "varve-parent", "pom");
    for (String module : List.of("client", "spring-boot-starter", "testcontainers")) {
      install(Path.of("modules", module, "pom.xml"), "varve-" + module, "pom");
      install(jar(module, ""), "varve-" + module, "jar");
    }
    copyProject();
    run(
        Duration.ofMinutes(10),
        Path.of("mvnw").toAbsolutePath().toString(),
        "--batch-mode",
        "--no-transfer-progress",
        "-Dmaven.repo.local=" + REPOSITORY,
        "-Dmaven.repo.local.tail=" + System.getProperty("varve.maven.repository"),
        "test-compile",
        "org.apache.maven.plugins:maven-dependency-plugin:3.10.0:build-classpath",
        "-DincludeScope=runtime",
        "-Dmdep.outputFile=target/class-path");
    server.awaitStarted();
  }

  @AfterAll
  void stop() {
    server.close();
  }

  @Test
  void client_bringsOnlyJacksonAndAnnotations() throws IOException {
    List<Path> jars =
        Stream.of(libraries("plain").split(File.pathSeparator)).map(Path::of).toList();
    assertThat(jars)
        .map(jar -> jar.getFileName().toString().replaceFirst("-\\d.*", ""))
        .containsExactlyInAnyOrder(
            "varve-client",
            "jackson-databind",
            "jackson-core",
            "jackson-annotations",
            "jspecify",
            "error_prone_annotations");
    assertThat(jars.getFirst()).startsWith(REPOSITORY).hasSameBinaryContentAs(jar("client", ""));
  }

  @Test
  void client_worksAndLetsTheJvmEnd() throws Exception {
    assertThat(runProgram("plain", "example.PlainProgram", url(), TOKEN))
        .isEqualTo(
            """
            java: 17
            get: Ada
            transaction: Ada Lovelace
            bulk load: 20000
            watch: orders/1
            watch after its close: false
            state: OPEN
            checkpoint: true
            refused bulk load: UNAUTHENTICATED, exact true
            watch after the client's close: false
            call after the client's close: UnknownOutcomeException
            threads of closed clients: ended
            cache: Ada Lovelace
            """);
  }

  @Test
  void starter_providesTheBean() throws Exception {
    String printed =
        runProgram(
            "spring",
            "example.SpringProgram",
            "--varve.client.url=" + url(),
            "--varve.client.token=" + TOKEN);
    assertThat(printed).contains("using Java 17", "bean: injected");
  }

  @ParameterizedTest
  @CsvSource({
    "client, io.varve.client",
    "spring-boot-starter, io.varve.spring",
    "testcontainers, io.varve.testcontainers"
  })
  void jar_hasAModuleName(String module, String name) throws IOException {
    try (var jar = new JarFile(jar(module, "").toFile())) {
      assertThat(jar.getManifest().getMainAttributes().getValue("Automatic-Module-Name"))
          .isEqualTo(name);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "-sources, io/varve/client/VarveClient.java",
    "-javadoc, io.varve.client/io/varve/client/VarveClient.html"
  })
  void client_hasSourcesAndJavadoc(String suffix, String file) throws IOException {
    try (var jar = new JarFile(jar("client", suffix).toFile())) {
      assertThat(jar.getEntry(file)).isNotNull();
    }
  }

  private static Path jar(String module, String suffix) {
    return Path.of(
        "modules", module, "target", "varve-" + module + '-' + VERSION + suffix + ".jar");
  }

  private static void install(Path file, String artifact, String extension) throws IOException {
    Path directory = REPOSITORY.resolve(Path.of("io", "varve", artifact, VERSION));
    Files.createDirectories(directory);
    Files.copy(
        file, directory.resolve(artifact + '-' + VERSION + '.' + extension), REPLACE_EXISTING);
  }

  private void copyProject() throws IOException {
    String guide = Files.readString(Path.of("docs/use/java-client.md"));
    try (Stream<Path> files = Files.walk(SOURCES)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String text =
            Files.readString(file).replace("{{spring-boot}}", SpringBootVersion.getVersion());
        for (Matcher dependency = DEPENDENCY.matcher(guide); dependency.find(); ) {
          assertThat(dependency.group(1)).contains("<version>" + VERSION + "</version>");
          text = text.replace("{{" + dependency.group(2) + "}}", dependency.group(1));
        }
        Path copy = project.resolve(SOURCES.relativize(file));
        Files.createDirectories(copy.getParent());
        Files.writeString(copy, text);
      }
    }
  }

  private String url() throws IOException {
    return "http://127.0.0.1:" + server.port();
  }

  private String libraries(String module) throws IOException {
    return Files.readString(project.resolve(module).resolve("target/class-path"));
  }

  private String runProgram(String module, String... mainClassAndArguments) throws Exception {
    String classPath = module + "/target/classes" + File.pathSeparator + libraries(module);
    List<String> command = new ArrayList<>(List.of(jdk + "/bin/java", "-cp", classPath));
    command.addAll(List.of(mainClassAndArguments));
    return run(ServerProcess.PATIENCE, command.toArray(String[]::new));
  }

  /** Runs a command in the project until it ends by itself, and returns its output. */
  private String run(Duration patience, String... command) throws Exception {
    Path log = Files.createTempFile(project, "output", ".log");
    ProcessBuilder builder = new ProcessBuilder(command).directory(project.toFile());
    builder.environment().put("JAVA_HOME", jdk.toString());
    builder.environment().put("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
    // Options for the JDK of the build may be unknown to this one, and a JVM echoes them.
    builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"));
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      boolean hasEnded = process.waitFor(patience);
      String output = Files.readString(log);
      assertThat(hasEnded).as("%s ends; its output:%n%s", command[0], output).isTrue();
      assertThat(process.exitValue()).as("exit code; the output:%n%s", output).isZero();
      return output;
    } finally {
      process.destroyForcibly();
    }
  }
}
