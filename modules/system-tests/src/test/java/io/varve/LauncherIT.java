package io.varve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the script {@code packaging/varve} with the jar of this build. */
final class LauncherIT {
  @TempDir private Path directory;

  @Test
  void cacheDirectory_isPreparedOnceAndWithoutTheUsersStore() throws Exception {
    String jar = System.getProperty("varve.server.jar").replace(".original", "");
    Path usersStore = directory.resolve("store of the environment");
    List<String> command =
        List.of(
            "env",
            "JAVA_HOME=" + System.getProperty("java.home"),
            "VARVE_JAR=" + jar,
            "VARVE_CACHE_DIR=" + directory.resolve("the cache"),
            "VARVE_LOG_DIR=" + usersStore,
            // With this mode, the JVM refuses to start without a cache that fits.
            "VARVE_JAVA_OPTIONS=-XX:AOTMode=on -XX:TieredStopAtLevel=1",
            "packaging/varve");

    assertThat(serve("first", command)).contains("Preparing ").doesNotContain("could not be made");
    assertThat(serve("second", command)).doesNotContain("Preparing ");
    assertThat(usersStore).doesNotExist();
  }

  /** Starts a server, writes a key, and returns its log. */
  private String serve(String name, List<String> command) throws IOException {
    Path home = Files.createDirectory(directory.resolve(name));
    String log = "--varve.log.dir=" + home.resolve("log");
    try (ServerProcess server = ServerProcess.run(home, name, command, log)) {
      await()
          .atMost(ServerProcess.PATIENCE.multipliedBy(4))
          .until(() -> server.log().contains("Starting VarveApplication"));
      assertThat(server.awaitStarted().api().put("/v1/kv/key", "value").status()).isEqualTo(201);
      return server.log();
    }
  }
}
