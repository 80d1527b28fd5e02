package io.varve.cluster.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Puts known bugs back into the source of the controller, and expects the first thousand seeds of
 * the simulation to find each of them.
 */
@Tag("system")
final class RecordedBugsTest {
  private static final String PACKAGE = NodeController.class.getPackageName();
  private static final Path SOURCES =
      Path.of("modules/cluster/src/main/java", PACKAGE.replace('.', '/'));

  @TempDir private Path directory;

  record Bug(String story, String className, String right, String wrong, String rule) {
    @Override
    public String toString() {
      return story;
    }
  }

  static final List<Bug> BUGS =
      List.of(
          new Bug(
              "A new cluster acknowledged writes that were on one disk",
              "NodeController",
              "formation.isFormed() && hasGoodClock",
              "hasGoodClock",
              "no write while forming"),
          new Bug(
              "The remaining members never joined after the first node had lost its leadership",
              "Membership",
              "members.founder() != null",
              "step.memberId().equals(members.founder())",
              "the cluster becomes complete"),
          new Bug(
              "The removal of a healthy node left too few nodes",
              "Membership",
              "if (keepsMajority(",
              "if (true || keepsMajority(",
              "no removal costs the majority"),
          new Bug(
              "A repeated addition removed the node first",
              "Membership",
              "candidate.isMember()",
              "false",
              "no member is removed unasked"),
          new Bug(
              "The addition of a node could wait forever",
              "Membership",
              "step.nowMs() >= current.deadlineMs",
              "false",
              "the cluster becomes complete"),
          new Bug(
              "Ratis shut a removed member down at each election timeout",
              "NodeController",
              "removal.decide(server);",
              "",
              "a removed node stops asking for votes"),
          new Bug(
              "A stopping node waited a second time",
              "ShutdownGuard",
              "if (phase != ShutdownPhase.RUNNING)",
              "if (false)",
              "no node counts on a node that has begun to stop"),
          new Bug(
              "A node was ready while it was being added",
              "NodeController",
              "isServing && step.isMember()",
              "isServing",
              "only a member is ready"),
          new Bug(
              "A snapshot waited for a commit that needed the same follower",
              "StallDetector",
              "reason = isDeadlocked ?",
              "reason = false ?",
              "writes resume"),
          new Bug(
              "Not recorded: a node with an emptied disk bootstraps",
              "Formation",
              "return inCluster.isEmpty()",
              "return true",
              "no emptied disk votes"),
          new Bug(
              "Not recorded: two stopping nodes count on each other",
              "ShutdownGuard",
              "other.shutdownPhase() != ShutdownPhase.STOPPING",
              "true",
              "no voluntary stop costs the majority"));

  @ParameterizedTest
  @FieldSource("BUGS")
  void simulation_findsTheBug(Bug bug) throws Exception {
    String source = Files.readString(SOURCES.resolve(bug.className + ".java"));
    assertThat(source).containsOnlyOnce(bug.right);
    Path changed =
        Files.writeString(
            directory.resolve(bug.className + ".java"), source.replace(bug.right, bug.wrong));
    var output = new StringWriter();
    var writer = new PrintWriter(output);
    assertThat(
            ToolProvider.findFirst("javac")
                .orElseThrow()
                .run(writer, writer, "-proc:none", "-d", directory.toString(), changed.toString()))
        .as(output::toString)
        .isZero();

    var search =
        (Runnable)
            new ChangedClasses()
                .loadClass(Search.class.getName())
                .getConstructor(String.class)
                .newInstance(bug.rule);

    assertThatThrownBy(search::run).hasMessageContaining("breaks the rule \"" + bug.rule);
  }

  /** Runs seeds until one breaks the rule. A bug may break other rules too. */
  public record Search(String rule) implements Runnable {
    @Override
    public void run() {
      for (long seed = 0; seed < 1_000; seed++) {
        if (catchThrowable(new ClusterSimulation(seed)::run) instanceof AssertionError found
            && String.valueOf(found.getMessage()).contains(rule)) {
          throw found;
        }
      }
    }
  }

  /** Loads this package anew, and prefers the classes that the test has compiled. */
  private final class ChangedClasses extends ClassLoader {
    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (!name.startsWith(PACKAGE) || findLoadedClass(name) != null) {
        return super.loadClass(name, resolve);
      }
      String file = name.replace('.', '/') + ".class";
      try (InputStream in =
          Files.exists(directory.resolve(file))
              ? Files.newInputStream(directory.resolve(file))
              : getResourceAsStream(file)) {
        byte[] bytes = in.readAllBytes();
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }
}
