package io.varve.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The Kubernetes that the test runs on, with the image of this build on its nodes.
 *
 * <p>It is the cluster of {@code modules/system-tests/kubernetes/cluster}. If that runs already, it
 * is used as it is, and left running. With {@code -Dvarve.kubernetes.context=NAME} it is the
 * current context of {@code kubectl} instead, which must have that name.
 */
final class Kubernetes implements AutoCloseable {
  /** The limit of each command and each wait. It ends a test that hangs, and measures nothing. */
  static final Duration PATIENCE = Duration.ofMinutes(10);

  static final String IMAGE = "varve:" + System.getProperty("varve.version");
  static final Path RESULTS = Path.of("target/kubernetes/results").toAbsolutePath();

  private static final Path SCRIPTS = Path.of("modules/system-tests/kubernetes").toAbsolutePath();
  private static final String CLUSTER = SCRIPTS.resolve("cluster").toString();
  private static final Duration BUILD_PATIENCE = Duration.ofMinutes(30);

  private final List<String> shell;
  private final boolean isOwn;
  private final Command logs;

  private Kubernetes(List<String> shell, boolean isOwn) {
    this.shell = shell;
    this.isOwn = isOwn;
    this.logs = start("exec %s %s".formatted(SCRIPTS.resolve("follow-logs"), RESULTS));
  }

  static Kubernetes open() {
    try {
      Files.createDirectories(RESULTS);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    @Nullable String context = System.getProperty("varve.kubernetes.context");
    return context == null ? ofScript() : ofContext(context);
  }

  private static Kubernetes ofScript() {
    boolean isOwn = !script("running").succeeds();
    if (isOwn) {
      script("up").finish(BUILD_PATIENCE);
      script("image", IMAGE).finish(BUILD_PATIENCE);
    }
    return new Kubernetes(List.of(CLUSTER, "run", "bash"), isOwn);
  }

  private static Kubernetes ofContext(String context) {
    assertThat(Command.start("kubectl", "config", "current-context").finish(PATIENCE))
        .as("the current context, whose nodes the test drains")
        .isEqualTo(context);
    Command.start("docker", "build", "--tag", IMAGE, ".").finish(BUILD_PATIENCE);
    if (context.startsWith("kind-")) {
      String name = context.substring("kind-".length());
      Command.start("kind", "load", "docker-image", IMAGE, "--name", name).finish(BUILD_PATIENCE);
    }
    return new Kubernetes(List.of("bash"), false);
  }

  /** Starts the script {@code cluster}. */
  static Command script(String... arguments) {
    return Command.start(
        Stream.concat(Stream.of(CLUSTER), Stream.of(arguments)).toArray(String[]::new));
  }

  /** Returns whether this is the script's cluster, with three Varve nodes as its store. */
  boolean runsOnVarve() {
    return shell.contains(CLUSTER) && Files.exists(RESULTS.resolveSibling("state/varve.jar"));
  }

  /** Starts lines of bash in which {@code kubectl} and {@code helm} reach the cluster. */
  Command start(String script) {
    List<String> command = new ArrayList<>(shell);
    command.addAll(List.of("-e", "-o", "pipefail", "-c", script));
    return Command.start(command.toArray(String[]::new));
  }

  /** Runs lines of bash, each of which must succeed, and returns their standard output. */
  String run(String script) {
    return start(script).finish(PATIENCE);
  }

  @Override
  public void close() {
    logs.close();
    if (isOwn) {
      script("down").finish(PATIENCE);
    }
  }
}
