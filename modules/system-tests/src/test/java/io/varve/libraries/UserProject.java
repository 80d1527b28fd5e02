package io.varve.libraries;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A copy of a user's Maven project, with the libraries of this build. */
public final class UserProject {
  static final String VERSION = System.getProperty("varve.version");

  private final Path jdk;
  private final Path directory;
  private final Path repository;

  /**
   * Copies {@code sources} into {@code directory} for a JDK 17, and passes each file through {@code
   * filter}.
   */
  public UserProject(Path sources, Path directory, UnaryOperator<String> filter)
      throws IOException {
    this(Jdk17.require(), sources, directory, filter);
  }

  UserProject(Path jdk, Path sources, Path directory, UnaryOperator<String> filter)
      throws IOException {
    this.jdk = jdk;
    this.directory = directory;
    this.repository =
        Path.of("modules/system-tests/target", sources.getFileName() + "-repository")
            .toAbsolutePath();
    install(Path.of("pom.xml"), "varve-parent", "pom");
    for (String module :
        List.of("core", "client", "spring-boot-starter", "test-server", "testcontainers")) {
      install(Path.of("modules", module, "pom.xml"), "varve-" + module, "pom");
      install(jar(module, ""), "varve-" + module, "jar");
    }
    for (Path file : files(sources)) {
      Path copy = directory.resolve(sources.relativize(file));
      Files.createDirectories(copy.getParent());
      Files.writeString(copy, filter.apply(Files.readString(file)));
    }
  }

  /** Returns the files of a project, without those that a build has made. */
  public static List<Path> files(Path sources) throws IOException {
    try (Stream<Path> files = Files.walk(sources)) {
      return files
          .filter(file -> Files.isRegularFile(file) && !file.startsWith(sources.resolve("target")))
          .toList();
    }
  }

  static Path jar(String module, String suffix) {
    return Path.of(
        "modules", module, "target", "varve-" + module + '-' + VERSION + suffix + ".jar");
  }

  /**
   * Returns the project's local repository: the libraries of this build, and any downloads. Maven
   * looks here first, and only reads the developer's own repository.
   */
  Path repository() {
    return repository;
  }

  private void install(Path file, String artifact, String extension) throws IOException {
    Path target = repository.resolve(Path.of("io", "varve", artifact, VERSION));
    Files.createDirectories(target);
    // Another test may be reading the same repository.
    Path copy = Files.copy(file, Files.createTempFile(target, artifact, null), REPLACE_EXISTING);
    Files.move(copy, target.resolve(artifact + '-' + VERSION + '.' + extension), ATOMIC_MOVE);
  }

  /** Runs Maven, and returns its output. */
  public String maven(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    // Not ./mvnw, which would replace the JDK of this project with a JDK 25.
    command.add(System.getProperty("varve.maven.home") + "/bin/mvn");
    command.addAll(List.of("--batch-mode", "--no-transfer-progress"));
    command.add("-Dmaven.repo.local=" + repository);
    command.add("-Dmaven.repo.local.tail=" + System.getProperty("varve.maven.repository"));
    command.addAll(List.of(arguments));
    return run(Duration.ofMinutes(10), command);
  }

  /** Returns the program {@code java} of the project's JDK. */
  public String java() {
    return jdk + "/bin/java";
  }

  /** Runs a command in the project until it ends by itself, and returns its output. */
  public String run(Duration patience, List<String> command)
      throws IOException, InterruptedException {
    Path log = Files.createTempFile(directory, "output", ".log");
    Process process = start(log, command);
    try {
      boolean hasEnded = process.waitFor(patience);
      String output = Files.readString(log);
      assertThat(hasEnded).as("%s ends; its output:%n%s", command.getFirst(), output).isTrue();
      assertThat(process.exitValue()).as("exit code; the output:%n%s", output).isZero();
      return output;
    } finally {
      process.destroyForcibly();
    }
  }

  /** Starts a command in the project, with its output in {@code log}. */
  public Process start(Path log, List<String> command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().put("JAVA_HOME", jdk.toString());
    builder.environment().put("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
    // Options for the JDK of the build may be unknown to this one, and a JVM echoes them.
    builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"));
    // jasypt resolves the placeholders in all variables, and this variable has some of Maven's.
    builder.environment().remove("MAVEN_CMD_LINE_ARGS");
    return builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }
}
