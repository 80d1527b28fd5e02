package io.varve.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Finds an installed JDK 17. */
final class Jdk17 {
  private static final String ABSENT =
      "There is no JDK 17, so the client goes untested on it; install one, or set JAVA17_HOME.";

  private static final List<Path> USUAL_DIRECTORIES =
      List.of(
          Path.of("/usr/lib/jvm"),
          Path.of("/Library/Java/JavaVirtualMachines"),
          Path.of(System.getProperty("user.home"), ".sdkman/candidates/java"),
          Path.of(System.getProperty("user.home"), ".jdks"));

  private Jdk17() {}

  /** Returns its home directory. Without one, skips the test, or fails it in CI. */
  static Path require() throws IOException {
    String named = System.getenv("JAVA17_HOME");
    if (named != null && !named.isEmpty()) {
      assertThat(isJdk17(Path.of(named))).as("JAVA17_HOME=%s is a JDK 17", named).isTrue();
      return Path.of(named);
    }
    List<Path> found = new ArrayList<>();
    for (Path directory : USUAL_DIRECTORIES.stream().filter(Files::isDirectory).toList()) {
      for (Path home : homesIn(directory)) {
        if (isJdk17(home)) {
          found.add(home);
        }
      }
    }
    if ("true".equals(System.getenv("CI"))) {
      assertThat(found).as(ABSENT).isNotEmpty();
    }
    assumeThat(found).as(ABSENT).isNotEmpty();
    return found.getFirst();
  }

  private static List<Path> homesIn(Path directory) throws IOException {
    try (Stream<Path> jdks = Files.list(directory)) {
      return jdks.sorted().flatMap(jdk -> Stream.of(jdk, jdk.resolve("Contents/Home"))).toList();
    }
  }

  private static boolean isJdk17(Path home) throws IOException {
    Path release = home.resolve("release");
    return Files.isExecutable(home.resolve("bin/javac"))
        && Files.isRegularFile(release)
        && Files.readString(release).contains("JAVA_VERSION=\"17");
  }
}
