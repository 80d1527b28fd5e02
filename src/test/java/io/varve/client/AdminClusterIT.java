package io.varve.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.FreePorts;
import io.varve.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The admin calls that change the members of a cluster. */
@Tag("system")
final class AdminClusterIT {
  private final List<Integer> ports = FreePorts.find(6);
  private final ClusterInfo.Member n1 = member("n1", ports.get(0), ports.get(1));
  private final ClusterInfo.Member n2 = member("n2", ports.get(2), ports.get(3));

  /** Never starts: the settings of a node must name an odd number of members. */
  private final ClusterInfo.Member n3 = member("n3", ports.get(4), ports.get(5));

  @TempDir private Path directory;

  @Test
  void member_isAddedLeadsAndRemovesTheOther() throws IOException {
    try (ServerProcess first = launch(n1, List.of(n1));
        ServerProcess second = launch(n2, List.of(n1, n2, n3));
        VarveClient client = VarveClient.connect(URI.create("http://" + n2.http()))) {
      first.awaitStarted().awaitLeader();
      second.awaitStarted();
      try (VarveClient ofFirst = VarveClient.connect(URI.create("http://" + n1.http()))) {
        ofFirst.admin().addMember(n2);
        assertThat(ofFirst.admin().cluster().members()).containsExactlyInAnyOrder(n1, n2);
        ComparisonReport comparison = ofFirst.admin().compareNodes();
        assertThat(comparison.verdicts()).isEqualTo(Map.of("n1", "AGREES", "n2", "AGREES"));
        assertThat(comparison.ok()).isTrue();
        ofFirst.admin().transferLeadership("n2");
      }
      VarveAdmin admin = client.admin();
      second.awaitLeader();
      assertThat(admin.cluster().leader()).isEqualTo("n2");
      admin.removeMember("n1");
      await()
          .atMost(ServerProcess.PATIENCE)
          .untilAsserted(() -> assertThat(admin.cluster().members()).containsExactly(n2));
    }
  }

  private static ClusterInfo.Member member(String id, int port, int httpPort) {
    return new ClusterInfo.Member(id, "127.0.0.1:" + port, "127.0.0.1:" + httpPort);
  }

  private ServerProcess launch(ClusterInfo.Member node, List<ClusterInfo.Member> members)
      throws IOException {
    List<String> entries =
        members.stream().map(m -> m.id() + '=' + m.address() + '/' + httpPort(m)).toList();
    return ServerProcess.launch(
        Files.createDirectory(directory.resolve(node.id())),
        node.id(),
        List.of("-Xmx256m"),
        "--server.port=" + httpPort(node),
        "--varve.cluster.enabled=true",
        "--varve.cluster.node-id=" + node.id(),
        "--varve.cluster.members=" + String.join(",", entries));
  }

  private static int httpPort(ClusterInfo.Member node) {
    return URI.create("http://" + node.http()).getPort();
  }
}
