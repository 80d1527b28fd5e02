package io.varve.libraries;

import static io.varve.libraries.UserProject.jar;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.ServerProcess;
import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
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

/**
 * Builds a separate Maven project on a JDK 17, with the dependencies that {@code
 * docs/use/java-client.md} shows, and runs its program against a server.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class Java17ProjectIT {
  private static final String TOKEN = "token-of-a-writer-and-operator";
  private static final Path SOURCES =
      Path.of("modules/system-tests/src/test/resources/java17-project");
  private static final Pattern DEPENDENCY =
      Pattern.compile("(?s)```xml\n(<dependency>.*?<artifactId>(.*?)</artifactId>.*?)```");

  private final Path directory;
  private final UserProject project;
  private final ServerProcess server;

  Java17ProjectIT(@TempDir Path directory) throws Exception {
    this.directory = directory;
    String guide = Files.readString(Path.of("docs/use/java-client.md"));
    project = new UserProject(SOURCES, directory, text -> withDependencies(text, guide));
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
    project.maven(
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
  void client_bringsOnlyJacksonHttpClientAndAnnotations() throws IOException {
    List<Path> jars = Stream.of(libraries().split(File.pathSeparator)).map(Path::of).toList();
    assertThat(jars)
        .map(jar -> jar.getFileName().toString().replaceFirst("-\\d.*", ""))
        .containsExactlyInAnyOrder(
            "varve-client",
            "jackson-databind",
            "jackson-core",
            "jackson-annotations",
            "httpclient5",
            "httpcore5",
            "httpcore5-h2",
            "slf4j-api",
            "jspecify",
            "error_prone_annotations");
    assertThat(jars.getFirst())
        .startsWith(project.repository())
        .hasSameBinaryContentAs(jar("client", ""));
  }

  @Test
  void client_worksAndLetsTheJvmEnd() throws Exception {
    assertThat(runProgram())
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

  @ParameterizedTest
  @CsvSource({
    "client, io.varve.client",
    "spring-boot-starter, io.varve.spring",
    "testcontainers, io.varve.testcontainers"
  })
  void jar_hasAModuleName(String module, String name) throws IOException {
    assertThat(ModuleFinder.of(jar(module, "")).find(name)).isPresent();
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

  private static String withDependencies(String template, String guide) {
    String text = template;
    for (Matcher dependency = DEPENDENCY.matcher(guide); dependency.find(); ) {
      assertThat(dependency.group(1)).contains("<version>" + UserProject.VERSION + "</version>");
      text = text.replace("{{" + dependency.group(2) + "}}", dependency.group(1));
    }
    return text;
  }

  private String libraries() throws IOException {
    return Files.readString(directory.resolve("target/class-path"));
  }

  private String runProgram() throws Exception {
    String classPath = "target/classes" + File.pathSeparator + libraries();
    String url = "http://127.0.0.1:" + server.port();
    return project.run(
        ServerProcess.PATIENCE,
        List.of(
            project.java(),
            "-Dslf4j.internal.verbosity=ERROR",
            "-cp",
            classPath,
            "example.PlainProgram",
            url,
            TOKEN));
  }
}
