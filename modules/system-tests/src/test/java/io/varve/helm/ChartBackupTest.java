package io.varve.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the values {@code backup} and {@code restore}. */
final class ChartBackupTest {
  private static final String EVERYTHING = "ci/everything-values.yaml";
  private static final String CLUSTER = "ci/cluster-values.yaml";
  private static final String URL = "s3://bucket/path";

  @Test
  void credentials_comeFromTheSecret_andOnlyToTheServer() {
    Rendered rendered = Chart.render(EVERYTHING);
    for (String key : List.of("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY")) {
      assertThat(rendered.container().at("env").named(key).at("valueFrom", "secretKeyRef").value())
          .isEqualTo(Map.of("name", "varve-s3", "key", key));
    }
    assertThat(rendered.testPod().toString()).doesNotContain("varve-s3");
    assertThat(Chart.render(CLUSTER, Map.of("backup.url", URL)).pod().toString())
        .as("with the identity of the ServiceAccount")
        .doesNotContain("AWS_");
  }

  @ParameterizedTest
  @CsvSource({
    "backup.url, s3://key:hidden@bucket/path",
    "backup.endpoint, https://key:hid/hidden@s3.example.com",
    "restore.from, s3://bucket/path?secret=hidden"
  })
  void urlWithCredentials_isRefused_withoutShowingThem(String name, String url) {
    assertThatThrownBy(() -> Chart.render(CLUSTER, Map.of(name, url)))
        .hasMessageContainingAll(name, "backup.existingSecret")
        .hasMessageNotContaining("hidden");
  }

  /** A change of the members must replace no pod, so the service chooses the one that restores. */
  @Test
  void restore_neverReplacesAStore_andIsTheSameForAnyNumberOfPods() {
    Rendered cluster = Chart.render(CLUSTER, Map.of("restore.from", URL));
    assertThat(cluster.settings().at("varve", "restore-if-empty").value()).isEqualTo(true);
    assertThat(cluster.settings().at("varve").fields()).doesNotContainKey("restore-to");
    assertThat(Chart.render(CLUSTER, Map.of("restore.from", URL, "replicaCount", 1)).pod().value())
        .isEqualTo(cluster.pod().value());
    assertThat(Chart.render(CLUSTER).settings().at("varve").fields())
        .doesNotContainKeys("restore", "restore-if-empty", "backup");
  }

  @ParameterizedTest
  @ValueSource(strings = {"2027-01-31T09:59:00Z", "2027-01-31T10:59:00.25+01:00", "0", "17"})
  void restoreTarget_arrivesUnchanged(String target) {
    Rendered rendered = Chart.render(CLUSTER, Map.of("restore.from", URL, "restore.to", target));
    assertThat(rendered.settings().at("varve", "restore-to").value()).isEqualTo(target);
  }

  /** Helm reads a number in a file as a floating-point number. */
  @Test
  void largeRevisionInAFile_hasNoExponent() {
    assertThat(Chart.render(EVERYTHING).settings().at("varve", "restore-to").value())
        .isEqualTo("4294967301");
  }

  @Test
  void restore_isNotEndedByTheStartupProbe() {
    Node probe = Chart.render(CLUSTER, Map.of("restore.from", URL)).container().at("startupProbe");
    assertThat(probe.at("failureThreshold").number()).isEqualTo(3_600 + 86_400);
    assertThat(Chart.render(EVERYTHING).container().at("startupProbe", "failureThreshold").number())
        .as("7,205 s more, in periods of 10 s")
        .isEqualTo(180 + 721);
  }

  @ParameterizedTest
  @CsvSource({
    "backup.url, s3://b/p, '', '', 443",
    "backup.url, s3://b/p, http://s3:8333, varve-s3, 8333",
    "backup.url, s3://b/p, http://s3:8333, '', 8333 443",
    "restore.from, s3://b/p, http://s3, varve-s3, 80",
    "backup.url, file:/backup, '', '', ''"
  })
  void networkPolicy_allowsEgressToTheBucket(
      String name, String url, String endpoint, String secret, String ports) {
    Map<String, String> values =
        Map.of(name, url, "backup.endpoint", endpoint, "backup.existingSecret", secret);
    List<String> beyondDnsAndNodes =
        egress(Chart.render(CLUSTER, values)).stream()
            .skip(2)
            .flatMap(rule -> rule.at("ports").items().stream())
            .map(port -> port.at("port").text())
            .toList();
    assertThat(String.join(" ", beyondDnsAndNodes)).isEqualTo(ports);
  }

  @Test
  void networkPolicy_limitsTheBucketToItsPeers() {
    assertThat(egress(Chart.render(EVERYTHING)))
        .map(Node::value)
        .contains(
            Map.of(
                "ports", List.of(Map.of("port", 9000, "protocol", "TCP")),
                "to", List.of(Map.of("ipBlock", Map.of("cidr", "198.51.100.0/24")))));
  }

  private static List<Node> egress(Rendered rendered) {
    return rendered.only("NetworkPolicy").at("spec", "egress").items();
  }
}
