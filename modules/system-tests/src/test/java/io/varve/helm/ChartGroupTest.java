package io.varve.helm;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.config.ClusterProperties;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Several pods are the nodes of one group, and a single store can become one. */
final class ChartGroupTest {
  private static final String GROUP = "ci/group-values.yaml";

  private static final String CERTIFICATES = "ci/group-tls-values.yaml";

  /** What Kubernetes lets an upgrade change in the {@code spec} of a StatefulSet. */
  private static final List<String> CHANGEABLE =
      List.of(
          "replicas",
          "template",
          "updateStrategy",
          "minReadySeconds",
          "revisionHistoryLimit",
          "persistentVolumeClaimRetentionPolicy");

  private static Rendered render(int replicas) {
    return Chart.render(GROUP, Map.of("replicaCount", replicas));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void everyPod_isAMember_andPod0TheFirst(int replicas) {
    Rendered rendered = render(replicas);
    Manifest set = rendered.only("StatefulSet");
    assertThat(set.at("spec", "replicas").number()).isEqualTo(replicas);
    String headless = set.at("spec", "serviceName").text();

    ClusterProperties cluster = settings(rendered);
    assertThat(cluster.enabled()).isTrue();
    assertThat(cluster.name()).isEqualTo("rel-varve.ns");
    assertThat(cluster.members()).hasSize(replicas);
    for (int pod = 0; pod < replicas; pod++) {
      String name = set.name() + "-" + pod;
      assertThat(cluster.members().get(pod))
          .isEqualTo(name + "=" + name + "." + headless + ":9600");
    }
    assertThat(
            rendered
                .container()
                .at("env")
                .named("VARVE_CLUSTER_NODEID")
                .at("valueFrom", "fieldRef", "fieldPath")
                .text())
        .isEqualTo("metadata.name");
  }

  @Test
  void nodes_speakInTheClear_whereThereIsNoCertificate() {
    ClusterProperties cluster = settings(render(3));
    assertThat(cluster.allowUnencrypted()).isTrue();
    assertThat(cluster.sslBundle()).isNull();
  }

  @Test
  void nodes_showEachOtherTheCertificate() {
    Rendered rendered = Chart.render(CERTIFICATES);
    ClusterProperties cluster = settings(rendered);
    assertThat(cluster.allowUnencrypted()).isFalse();
    Node bundle =
        rendered
            .settings()
            .at("spring", "ssl", "bundle", "pem", Objects.requireNonNull(cluster.sslBundle()));
    assertThat(bundle.at("reload-on-update").value()).isEqualTo(true);
    assertThat(bundle.at("keystore").texts())
        .isEqualTo(
            Map.of(
                "certificate",
                "file:/etc/varve-tls/tls.crt",
                "private-key",
                "file:/etc/varve-tls/tls.key"));
    assertThat(bundle.at("truststore").texts())
        .isEqualTo(Map.of("certificate", "file:/etc/varve-ca/ca.crt"));
    Node mounts = rendered.container().at("volumeMounts");
    assertThat(mounts.named("tls").at("mountPath").text()).isEqualTo("/etc/varve-tls");
    assertThat(mounts.named("ca").at("mountPath").text()).isEqualTo("/etc/varve-ca");
    assertThat(rendered.pod().at("spec", "volumes").named("ca").at("secret", "items").value())
        .isEqualTo(List.of(Map.of("key", "ca.crt", "path", "ca.crt")));
  }

  /** The names that they call each other by, for which TLS looks in the certificate. */
  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void certificate_isForAllNodes(int replicas) {
    Rendered rendered = Chart.render(CERTIFICATES, Map.of("replicaCount", replicas));
    Node certificate = rendered.only("Certificate").at("spec");
    assertThat(certificate.at("dnsNames").items().stream().map(Node::text))
        .doesNotHaveDuplicates()
        .containsAll(
            settings(rendered).members().stream()
                .map(member -> member.replaceAll(".*=|:.*", ""))
                .toList());
    assertThat(certificate.at("usages").items().stream().map(Node::text))
        .contains("server auth", "client auth");
  }

  /** As the service reads them in the first pod. */
  private static ClusterProperties settings(Rendered rendered) {
    Map<String, Object> variables = new HashMap<>();
    for (Node each : rendered.container().at("env").items()) {
      variables.put(each.at("name").text(), each.at("value").text());
    }
    variables.put("VARVE_CLUSTER_NODEID", rendered.only("StatefulSet").name() + "-0");
    String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    var environment = new StandardEnvironment();
    environment
        .getPropertySources()
        .replace(name, new SystemEnvironmentPropertySource(name, variables));
    return Binder.get(environment).bind("varve.cluster", ClusterProperties.class).get();
  }

  /** Kubernetes refuses the default of the other strategy, so the null has to remove it. */
  @Test
  void onDelete_replacesNoPodByItself() {
    Node strategy =
        Chart.render("ci/group-values.yaml", Map.of("updateStrategy", "OnDelete"))
            .only("StatefulSet")
            .at("spec", "updateStrategy");
    assertThat(strategy.value()).hasToString("{type=OnDelete, rollingUpdate=null}");
  }

  /** They must find each other before any of them is ready. */
  @Test
  void nodes_startTogether_andAreReplacedOneByOne() {
    Rendered rendered = render(3);
    Node spec = rendered.only("StatefulSet").at("spec");
    assertThat(spec.at("podManagementPolicy").text()).isEqualTo("Parallel");
    assertThat(spec.at("updateStrategy").texts()).isEqualTo(Map.of("type", "RollingUpdate"));
    assertThat(spec.at("minReadySeconds").number()).isEqualTo(15);
    Node budget = rendered.only("PodDisruptionBudget").at("spec");
    assertThat(budget.at("maxUnavailable").number()).isEqualTo(1);
    // A pod that is not ready may still be needed for a majority.
    assertThat(budget.at("unhealthyPodEvictionPolicy").text()).isEqualTo("IfHealthyBudget");
    Manifest headless = rendered.named("Service", spec.at("serviceName").text());
    assertThat(headless.at("spec", "publishNotReadyAddresses").value()).isEqualTo(true);
    assertThat(headless.at("spec", "ports").named("peers").at("port").number()).isEqualTo(9600);
  }

  @Test
  void pods_areSpreadOverHosts_unlessToldOtherwise() {
    Node own = render(3).pod().at("spec", "topologySpreadConstraints").items().getFirst();
    assertThat(own.at("topologyKey").text()).isEqualTo("kubernetes.io/hostname");
    assertThat(own.at("whenUnsatisfiable").text()).isEqualTo("ScheduleAnyway");

    String zone = "topology.kubernetes.io/zone";
    Map<String, ?> set =
        Map.of(
            "topologySpreadConstraints[0].topologyKey",
            zone,
            "topologySpreadConstraints[0].maxSkew",
            1,
            "topologySpreadConstraints[0].whenUnsatisfiable",
            "DoNotSchedule");
    assertThat(Chart.render(GROUP, set).pod().at("spec", "topologySpreadConstraints").items())
        .singleElement()
        .satisfies(given -> assertThat(given.at("topologyKey").text()).isEqualTo(zone));
  }

  @Test
  void networkPolicy_letsOnlyNodesReachTheirPort() {
    Rendered rendered = render(3);
    Node policy = rendered.only("NetworkPolicy").at("spec");
    Map<String, String> nodes = policy.at("podSelector", "matchLabels").texts();
    assertThat(policy.at("ingress").items())
        .filteredOn(rule -> hasPort(rule, "peers"))
        .singleElement()
        .satisfies(rule -> assertThat(peers(rule, "from")).containsExactly(nodes));
    assertThat(policy.at("egress").items())
        .filteredOn(rule -> hasPort(rule, "9600") && hasPort(rule, "8080"))
        .singleElement()
        .satisfies(rule -> assertThat(peers(rule, "to")).containsExactly(nodes));
  }

  private static boolean hasPort(Node rule, String port) {
    return rule.at("ports").items().stream().anyMatch(each -> each.at("port").text().equals(port));
  }

  private static List<Map<String, String>> peers(Node rule, String direction) {
    return rule.at(direction).items().stream()
        .map(peer -> peer.at("podSelector", "matchLabels").texts())
        .toList();
  }

  @Test
  void singleStore_knowsNothingOfGroups() {
    Rendered rendered = render(1);
    assertThat(rendered.container().at("env").items())
        .noneMatch(each -> each.at("name").text().startsWith("VARVE_CLUSTER"));
    assertThat(rendered.manifests().toString()).doesNotContain("9600", "peers");
    assertThat(rendered.only("StatefulSet").at("spec", "minReadySeconds").exists()).isFalse();
    assertThat(rendered.pod().at("spec", "topologySpreadConstraints").exists()).isFalse();
  }

  /** Kubernetes refuses an upgrade that changes any other field. */
  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void singleStore_canBecomeAGroup(int replicas) {
    assertThat(fixed(render(replicas))).isNotEmpty().isEqualTo(fixed(render(1)));
  }

  private static Map<String, Node> fixed(Rendered rendered) {
    Map<String, Node> fields = new TreeMap<>(rendered.only("StatefulSet").at("spec").fields());
    fields.keySet().removeAll(CHANGEABLE);
    return fields;
  }
}
