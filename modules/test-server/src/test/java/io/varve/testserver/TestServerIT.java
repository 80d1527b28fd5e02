package io.varve.testserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.spring.VarveTemplate;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.util.ClassUtils;

/** Tests {@link WithVarveServer}. */
@Timeout(300)
final class TestServerIT {
  @WithVarveServer
  @EnableAutoConfiguration
  static final class Application {}

  private final ApplicationContextRunner application =
      new ApplicationContextRunner().withUserConfiguration(Application.class);

  @Test
  void server_replacesTheConfiguredOne_andEndsWithTheContext() {
    application
        .withPropertyValues("varve.client.url=http://127.0.0.1:1")
        .run(
            context -> {
              VarveTemplate varve = context.getBean(VarveTemplate.class);
              varve.increment("n", 7);
              assertThat(varve.get("n", Long.class)).contains(7L);
              URI uri = context.getBean(TestServer.class).getUrls().getFirst();

              context.close();

              assertStopped(uri);
            });
    assertThat(ClassUtils.isPresent("io.varve.VarveApplication", null)).isFalse();
    assertThat(ClassUtils.isPresent("org.rocksdb.RocksDB", null)).isFalse();
  }

  private static void assertStopped(URI uri) {
    assertThatThrownBy(() -> new Socket(uri.getHost(), uri.getPort()).close())
        .isInstanceOf(ConnectException.class);
  }

  @Test
  void missingJava_failsTheStart(@TempDir Path empty) {
    application
        .withPropertyValues("varve.test.java-home=" + empty)
        .run(context -> assertThat(context).getFailure().hasStackTraceContaining(empty.toString()));
  }

  /** A JVM that starts a server, prints its address, and waits for the end of its input. */
  static final class Parent {
    private Parent() {}

    @SuppressWarnings("SystemOut") // the test reads this output
    static void main() throws IOException, InterruptedException {
      try (var server = new TestServer(new StandardEnvironment())) {
        System.out.println(server.getUrls().getFirst());
        var _ = System.in.read();
      }
    }
  }

  @Test
  void server_ignoresTheVariablesOfTheApplication_andEndsWithAKilledJvm(@TempDir Path temp)
      throws Exception {
    var builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Djava.io.tmpdir=" + temp,
            "-cp",
            System.getProperty("java.class.path"),
            Parent.class.getName());
    builder.environment().put("SPRING_MAIN_WEBAPPLICATIONTYPE", "none");
    Process parent = builder.start();
    try (var output = parent.inputReader()) {
      URI uri =
          URI.create(output.lines().filter(it -> it.startsWith("http")).findFirst().orElseThrow());
      assertThat(temp).isNotEmptyDirectory();

      parent.toHandle().destroyForcibly();

      await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertStopped(uri));
      assertThat(temp).isEmptyDirectory();
    } finally {
      parent.destroyForcibly();
    }
  }
}
