package io.varve.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.varve.etcd.api.CompactionRequest;
import io.varve.etcd.api.KVGrpc;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.ssl.pem.PemContent;

/**
 * Tests that each Helm operation either works or is refused before anything changes. The API server
 * runs on Varve, so this class also tests Varve as the store of kube-apiserver.
 */
final class ChartApiServerIT {
  private static final String THREE = "replicaCount=3";
  private static final String FIVE = "replicaCount=5";
  private static final String ON_DELETE = "updateStrategy=OnDelete";

  /** Changes the settings, and so the pod template. */
  private static final String CHANGE = "flush.interval=7s";

  @TempDir private static Path dir;

  @SuppressWarnings("NullAway.Init")
  private static ApiServer server;

  @BeforeAll
  static void start() throws Exception {
    server = new ApiServer(dir);
    server.startOnVarve();
    server.createNamespace(Chart.NAMESPACE);
    server.createNamespace("monitoring");
    String priority = "{metadata: {name: storage-critical}, value: 1000}";
    var _ = server.send("POST", ApiServer.path("", "PriorityClass"), priority).object();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static Release running(String namespace, String... values) throws Exception {
    var release = new Release(server, namespace, dir);
    release.apply(values);
    release.rollOut();
    return release;
  }

  @Test
  void store_servesPagesAndWatches_untilItIsCompacted() {
    server.createNamespace("store");
    String path = ApiServer.path("store", "Event");
    List<String> versions =
        Stream.of("a", "b", "c")
            .map("{metadata: {name: %s}, involvedObject: {namespace: store}}"::formatted)
            .map(event -> version(server.send("POST", path, event).object()))
            .toList();

    // Events have no watch cache, so each of these requests reaches the store.
    Node first = server.send("GET", path + "?limit=2", "").object();
    var _ = server.send("DELETE", path + "/c", "").object();
    String next = path + "?limit=2&continue=" + first.at("metadata", "continue").text();
    assertThat(names(first)).containsExactly("a", "b");
    assertThat(first.at("metadata", "remainingItemCount").number()).isOne();
    assertThat(names(server.send("GET", next, "").object())).containsExactly("c");
    String watch = path + "?watch=true&resourceVersion=" + versions.getFirst();
    assertThat(server.watch(watch, 3))
        .map(change -> change.at("type").text() + " " + name(change.at("object")))
        .containsExactly("ADDED b", "ADDED c", "DELETED c");

    compact(Long.parseLong(version(server.send("GET", path, "").object())));

    assertThat(server.send("GET", next, "").status()).isEqualTo(410);
    assertThat(server.watch(watch, 1).getFirst().at("object", "code").number()).isEqualTo(410);
    assertThat(names(server.send("GET", path, "").object())).containsExactly("a", "b");
  }

  /** The cache learns the store's revision only from the response to a progress request. */
  @Test
  void store_letsTheCacheServeAConsistentList_afterAWriteToAnotherResource() {
    server.createNamespace("cache");
    String path = ApiServer.path("cache", "LimitRange");
    var _ = server.send("POST", path, "metadata: {name: a}").object();
    Node other =
        server.send("POST", ApiServer.path("cache", "Secret"), "metadata: {name: b}").object();

    // The API server gives up on its cache after 3 s, which an overloaded machine may take.
    await()
        .atMost(ApiServer.PATIENCE)
        .untilAsserted(
            () -> {
              long before = consistentListsFromCache();
              Node list = server.send("GET", path, "").object();
              assertThat(names(list)).containsExactly("a");
              assertThat(Long.parseLong(version(list)))
                  .isGreaterThanOrEqualTo(Long.parseLong(version(other)));
              assertThat(consistentListsFromCache()).isGreaterThan(before);
            });
  }

  private static long consistentListsFromCache() {
    return server
        .send("GET", "metrics", "")
        .body()
        .lines()
        .filter(line -> line.startsWith("apiserver_watch_cache_consistent_read_total"))
        .filter(line -> line.matches(".*fallback=\"false\".*\"limitranges\".*success=\"true\".*"))
        .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  /** Compacts as the API server does, but only every five minutes. */
  private static void compact(long revision) {
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget(URI.create(server.etcdUrl()).getAuthority())
            .usePlaintext()
            .build();
    try {
      var _ =
          KVGrpc.newBlockingStub(channel)
              .withDeadlineAfter(ApiServer.PATIENCE)
              .compact(CompactionRequest.newBuilder().setRevision(revision).build());
    } finally {
      channel.shutdownNow();
    }
  }

  private static String version(Node object) {
    return object.at("metadata", "resourceVersion").text();
  }

  private static String name(Node object) {
    return object.at("metadata", "name").text();
  }

  private static List<String> names(Node list) {
    return list.at("items").items().stream().map(ChartApiServerIT::name).toList();
  }

  static List<String> valueFiles() {
    return Chart.valueFiles();
  }

  /** Pod Security refuses only pods, so each template is also sent as a pod. */
  @ParameterizedTest
  @MethodSource("valueFiles")
  void everyObject_isValid_andEveryPodIsRestricted(String valueFile) {
    assertAdmitted(Chart.render(valueFile));
  }

  @Test
  void longestReleaseName_givesValidNames() {
    String yaml =
        Chart.template()
            .withName("a-release-whose-name-is-as-long-as-helm-lets-it-be-12")
            .withValuesFile(Chart.DIRECTORY.resolve("ci/everything-values.yaml"))
            .call();
    Rendered rendered = new Rendered(Node.parse(yaml).stream().map(Manifest::new).toList());
    assertAdmitted(rendered);
    // Its controller appends a revision of 11 characters, and makes a label of that.
    assertThat(rendered.only("StatefulSet").name()).hasSizeLessThanOrEqualTo(52);
  }

  private static void assertAdmitted(Rendered rendered) {
    assertThat(rendered.manifests()).hasSizeGreaterThan(3);
    for (Manifest manifest : rendered.manifests()) {
      if (!CustomResources.knows(manifest)) {
        var _ = dryRun(manifest.namespace(), manifest.kind(), manifest.root().json()).object();
      }
      for (Node template : manifest.pods()) {
        var _ = dryRun(manifest.namespace(), "Pod", Release.pod("pod", template)).object();
      }
    }
  }

  private static ApiServer.Response dryRun(String namespace, String kind, String object) {
    String path = ApiServer.path(namespace, kind) + "?dryRun=All&fieldValidation=Strict";
    return server.send("POST", path, object);
  }

  @ParameterizedTest
  @CsvSource({
    "allowPrivilegeEscalation\":false, allowPrivilegeEscalation\":true, violates PodSecurity",
    "containerPort, port, unknown field",
    "IfNotPresent, Sometimes, Unsupported value"
  })
  void wrongPod_isNotAdmitted(String right, String wrong, String reason) {
    String pod =
        Release.pod("pod", Chart.render("ci/default-values.yaml").pod()).replace(right, wrong);
    assertThat(dryRun(Chart.NAMESPACE, "Pod", pod).body()).contains(reason);
  }

  @Test
  void generatedSecrets_areConsistent_andSurviveUpgradeAndReinstall() throws Exception {
    Release release = running("secrets", THREE);
    Map<String, String> token = release.secret("varve-token-admin");
    Map<String, String> certificate = release.secret("varve-certificate");
    assertThat(token.get("token")).matches("varve_[A-Za-z0-9]{43}");
    assertThat(token).containsEntry("sha256", sha256(token.getOrDefault("token", "")));
    assertFitsEveryNode(certificate);

    release.apply(THREE, CHANGE, "security.tokens.app.roles={reader}");
    assertThat(release.secret("varve-token-app")).isNotEqualTo(token);
    assertThat(release.helm("uninstall varve").succeeded()).isTrue();
    release.apply(THREE);
    assertThat(release.secret("varve-token-admin")).isEqualTo(token);
    assertThat(release.secret("varve-certificate")).isEqualTo(certificate);
  }

  @Test
  void deletedSecrets_areGeneratedAnew_andNoRollbackRestoresThem() throws Exception {
    Release release = running("rotation", THREE);
    Map<String, String> token = release.secret("varve-token-admin");
    Map<String, String> certificate = release.secret("varve-certificate");
    release.delete("Secret", "varve-token-admin");
    release.delete("Secret", "varve-certificate");

    release.apply(THREE, CHANGE);
    assertThat(release.helm("rollback varve 1").succeeded()).isTrue();

    assertThat(settings(release)).doesNotContain("7s");
    assertThat(release.secret("varve-token-admin")).isNotEqualTo(token);
    Map<String, String> renewed = release.secret("varve-certificate");
    assertThat(renewed).isNotEqualTo(certificate);
    assertThat(renewed.get("ca.crt")).isEqualTo(certificate.get("ca.crt"));
    assertFitsEveryNode(renewed);
  }

  private static String sha256(String text) throws Exception {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
  }

  /** Reads the files as the server does. */
  private static void assertFitsEveryNode(Map<String, String> secret) throws Exception {
    X509Certificate own = pem(secret, "tls.crt").getCertificates().getFirst();
    own.verify(pem(secret, "ca.crt").getCertificates().getFirst().getPublicKey());
    assertThat(pem(secret, "tls.key").getPrivateKey()).isNotNull();
    assertThat(own.getExtendedKeyUsage())
        .as("server auth and client auth")
        .containsExactlyInAnyOrder("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");
    assertThat(own.getSubjectAlternativeNames().stream().map(name -> name.get(1).toString()))
        .contains("varve-0.varve-headless", "varve-4.varve-headless", "varve", "localhost");
  }

  private static PemContent pem(Map<String, String> secret, String key) {
    return Objects.requireNonNull(PemContent.of(secret.get(key)));
  }

  private static String settings(Release release) {
    return template(release).at("metadata", "annotations", "varve/settings").text();
  }

  private static Node template(Release release) {
    return release.get("StatefulSet", "varve").at("spec", "template");
  }

  @Test
  void upgrade_thatWouldSwitchToAnotherStore_isRefused() throws Exception {
    Release release = running("identity");
    release.assertRefused("rename the StatefulSet from varve to other", "fullnameOverride=other");
    release.assertRefused("from varve to kv", "fullnameOverride=varve", "nameOverride=kv");
    release.assertRefused("another store in an emptyDir", "persistence.enabled=false");
    release.assertRefused("another store in the claim old", "persistence.existingClaim=old");
    // This is what remains where the chart is rendered without a cluster.
    assertThat(release.send("PATCH", "ConfigMap", "varve-varve-identity", "data: {name: kv}"))
        .satisfies(response -> assertThat(response.body()).contains("field is immutable"));
  }

  @Test
  void immutableFields_areRefused() throws Exception {
    String fixed =
        "checkpoints.volume.enabled=true,service.type=LoadBalancer,"
            + "service.loadBalancerClass=example.com/a";
    Release release = running("immutable", fixed);
    for (String value :
        List.of("storageClass=fast", "accessModes={ReadWriteOncePod}", "annotations.tier=gold")) {
      String name = "persistence." + value.replaceAll("[.=].*", "");
      release.assertRefused(name + " differs", fixed, "persistence." + value);
    }
    release.assertRefused("requests 20Gi", fixed, "checkpoints.volume.size=1Gi");
    release.assertRefused("are immutable", fixed, "checkpoints.volume.storageClass=fast");
    release.assertRefused("load balancer", fixed, "service.loadBalancerClass=example.com/b");
    release.apply(fixed, "persistence.size=10240Mi", "checkpoints.volume.size=20480Mi");
  }

  @Test
  void largerVolume_needsANewStatefulSet_andSoDoesItsRollback() throws Exception {
    Release release = running("volume", THREE);
    String[] larger = {THREE, CHANGE, "persistence.size=20Gi"};
    release.assertRefused("delete statefulset varve --cascade=orphan", larger);
    release.delete("StatefulSet", "varve");
    release.apply(larger);

    assertThat(release.helm("rollback varve 1").output()).contains("Forbidden");
    assertThat(settings(release)).contains("7s");
    release.delete("StatefulSet", "varve");
    Release.Result rollback = release.helm("rollback varve 1");
    assertThat(rollback.succeeded()).as(rollback.output()).isTrue();
    assertThat(settings(release)).doesNotContain("7s");
  }

  @Test
  void replicaCount_changesTheMembers_andNoPod() throws Exception {
    Release release = running("scale");
    Node template = template(release);
    assertThat(allowsNewStore(release)).isTrue();
    release.assertRefused("change replicaCount alone", THREE, CHANGE);
    for (int count : new int[] {3, 5, 3, 1}) {
      release.apply("replicaCount=" + count);
      assertThat(template(release)).isEqualTo(template);
      String members = release.get("ConfigMap", "varve-members").at("data", "members").text();
      assertThat(members.split(",", -1)).hasSize(count);
      assertThat(allowsNewStore(release)).isFalse();
      release.rollOut();
    }
    release.assertRefused("delete pvc data-varve-1 data-varve-2", THREE);
    Stream.of(1, 2).forEach(pod -> release.delete("PersistentVolumeClaim", "data-varve-" + pod));
    release.apply(THREE);
  }

  @Test
  void scaleDown_requiresReadyRemainingPods_andNoOtherChange() throws Exception {
    Release release = running("shrink", THREE);
    release.assertRefused("change replicaCount alone", CHANGE);
    release.setReady(0, false);
    release.assertRefused("varve-0, which would remain, is not ready");
    release.setReady(0, true);
    release.apply();

    release.delete("Pod", "varve-2");
    release.beginStop(1);
    release.assertRefused("varve-1 are still leaving", CHANGE);
    release.finishStop(1);
    release.apply(CHANGE);
  }

  /** The claims of the other pods have the newest writes then, and must not be deleted. */
  @Test
  void clusterReinstalledWithOnePod_canBeScaledBackUp() throws Exception {
    Release release = running("reinstall", THREE);
    assertThat(release.helm("uninstall varve").succeeded()).isTrue();
    release.apply();
    assertThat(allowsNewStore(release)).isFalse();
    release.rollOut();
    release.setReady(0, false);
    release.apply(THREE);
  }

  private static boolean allowsNewStore(Release release) {
    return release.get("ConfigMap", "varve-members").at("data", "members.new-store").exists();
  }

  @Test
  void rollingUpdate_thatWouldCostTheMajority_isRefused() throws Exception {
    Release release = running("majority", THREE);
    release.setReady(0, false);
    release.assertRefused("stop varve-2 and leave the cluster without a majority", THREE, CHANGE);
    release.apply(THREE, "service.port=80");

    // OnDelete replaces no pod, but the return from it does.
    release.apply(THREE, CHANGE, ON_DELETE);
    release.assertRefused("would stop varve-2", THREE, CHANGE);
    release.delete("Pod", "varve-1");
    release.assertRefused("Only 1 of 3 pods are ready", THREE, CHANGE);

    // The last pod is replaced first, and a stopping pod waits for the others by itself.
    release.rollOut();
    release.setReady(2, false);
    release.beginStop(0);
    release.apply(THREE);
  }

  @Test
  void fivePods_canSpareOneDuringAnUpdate() throws Exception {
    Release release = running("five", FIVE);
    release.setReady(0, false);
    release.setReady(1, false);
    release.assertRefused("would stop varve-4", FIVE, CHANGE);
    release.setReady(1, true);
    release.apply(FIVE, CHANGE);
  }

  @Test
  void tlsChange_needsARestartOfAllPods() throws Exception {
    Release release = running("tls", THREE);
    String https = "tls.enabled=true";
    release.assertRefused("restart all pods at once", THREE, https);
    release.assertRefused("restart all pods at once", THREE, "tls.existingSecret=own");
    release.assertRefused("has no key ca.crt", THREE, "tls.existingSecret=varve-authority");
    release.apply(THREE, https, ON_DELETE);
    release.rollOut();
    release.apply(THREE, https);
  }

  @Test
  void rollback_toASingleStoreWithOtherSettings_isRefused() throws Exception {
    Release release = running("rollback");
    release.apply(CHANGE);
    release.rollOut();
    release.apply(THREE, CHANGE);
    release.rollOut();
    Node cluster = release.get("StatefulSet", "varve");

    Release.Result refused = release.rollBackWithHook(1);
    assertThat(refused.output()).contains("that state with: helm -n rollback rollback varve");
    assertThat(refused.succeeded()).isFalse();
    assertThat(release.get("StatefulSet", "varve")).isEqualTo(cluster);

    assertThat(release.helm("rollback varve").succeeded()).isTrue();
    assertThat(release.get("StatefulSet", "varve").at("spec")).isEqualTo(cluster.at("spec"));
    release.apply(CHANGE);
    release.rollOut();
    Release.Result accepted = release.rollBackWithHook(1);
    assertThat(accepted.succeeded()).as(accepted.output()).isTrue();
    assertThat(settings(release)).doesNotContain("7s");
  }

  @Test
  void rollback_toAFirstPodThatDoesNotRespond_isRefused() throws Exception {
    Release release = running("rollback-unready");
    release.apply(THREE);

    Release.Result refused = release.rollBackWithHook(1);
    assertThat(refused.output()).contains("pod 0, which is not ready");
    assertThat(release.get("StatefulSet", "varve").at("spec", "replicas").number()).isEqualTo(3);
  }

  @Test
  void kubectlScale_isUndoneWithForceConflicts() throws Exception {
    Release release = running("kubectl");
    release.patch("StatefulSet", "varve/scale", "spec: {replicas: 2}");
    release.rollOut();

    Release.Result repair = release.helm("upgrade varve helm/varve --force-conflicts");
    assertThat(repair.succeeded()).as(repair.output()).isTrue();
    assertThat(release.get("StatefulSet", "varve").at("spec", "replicas").number()).isOne();
  }
}
