package io.varve.faults.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Freezes the file system of a server while a client writes, as a volume snapshot does. */
@Tag("lab")
@Timeout(900)
final class FrozenDiskLabIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int VALUE_BYTES = 1 << 20;

  /** The reads allocate more than the heap has, so the collector must run during the freeze. */
  private static final int READS = 400;

  private static final String HEAP = "-Xmx256m";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--varve.wal.sync=commit",
        "--varve.wal.sync=interval",
        "--spring.profiles.active=wal-off",
        "--varve.cluster.enabled=true --varve.cluster.node-id=n1"
            + " --varve.cluster.members=n1=127.0.0.1:9001"
      })
  void frozenDisk_blocksNeitherReadsNorProbes(
      String settings, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
      throws IOException {
    List<String> arguments =
        List.of(System.getProperty("varve.server.jar"), directory.toString(), settings);

    assertThat(Sandbox.run(InSandbox.class, arguments)).as("see %s", directory).isZero();
  }

  /** The steps, which need root and namespaces of their own. */
  public static final class InSandbox {
    private InSandbox() {}

    public static void main(String[] arguments) throws IOException {
      List<String> command =
          new ArrayList<>(List.of(Subprocesses.ofJdk("java"), HEAP, "-jar", arguments[0]));
      command.addAll(List.of(arguments[2].split(" ", -1)));
      List<Fault> faults = List.of(Fault.FREEZE_LEADER_DISK);
      try (Cluster cluster =
          new Cluster(Path.of(arguments[1]), ClusterSetup.varve(command, 1), faults)) {
        Node node = cluster.launch().getFirst();
        Disk disk = cluster.disk(node);
        node.awaitListening();
        try {
          freezeAndRead(node, disk);
        } finally {
          disk.repair();
        }
        Waits.await("a write after the thaw", () -> put(node, "after", 1));
      }
    }

    private static void freezeAndRead(Node node, Disk disk) throws IOException {
      Waits.await("the first write", () -> put(node, "flushed", VALUE_BYTES));
      assertThat(node.api(TIMEOUT).tryPost("/v1/admin/flush", "")).isPresent();
      assertThat(put(node, "recent", VALUE_BYTES)).isTrue();
      Thread.ofPlatform()
          .daemon()
          .start(
              () -> {
                while (node.isAlive()) {
                  var _ = put(node, "busy", 100);
                }
              });
      Waits.await("the writer", () -> node.api(TIMEOUT).tryGet("/v1/kv/busy").isPresent());

      disk.freeze();

      // A cluster whose only member cannot write has no leader to confirm a read.
      for (int i = 0; i < READS; i++) {
        for (String path :
            List.of(
                "/v1/kv/flushed?consistency=local",
                "/v1/kv/recent?consistency=local",
                "/v1/count?consistency=local",
                "/v1/status",
                "/livez")) {
          assertThat(node.api(TIMEOUT).tryGet(path).isPresent())
              .as("%s, round %s", path, i)
              .isTrue();
        }
      }
    }

    private static boolean put(Node node, String key, int bytes) {
      var request = HttpRequest.newBuilder().PUT(BodyPublishers.ofString("v".repeat(bytes)));
      return node.api(TIMEOUT).trySend("/v1/kv/" + key, request).isPresent();
    }
  }
}
