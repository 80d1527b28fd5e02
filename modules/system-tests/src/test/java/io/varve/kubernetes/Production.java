package io.varve.kubernetes;

import static io.varve.kubernetes.Document.GUIDE;
import static io.varve.kubernetes.Namespace.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A release with the production values, operated as the guide says, and an application of it. */
final class Production {
  private static final String WRITER_CLASS = WriterProgram.class.getName().replace('.', '/');

  private final Namespace namespace;
  private final String url;

  /** The keys of all writes that the store has acknowledged since its installation. */
  private final Set<String> acknowledged = new HashSet<>();

  /** The values of the backup and the restore, which stay for the life of the release. */
  private String backupValues = "";

  Production(Namespace namespace) {
    this.namespace = namespace;
    this.url = "https://varve.%s.svc:8080".formatted(namespace.name());
  }

  /** Installs a new store, in place of any that is there, and runs {@code helm test}. */
  void install(int replicas) {
    namespace.clear();
    acknowledged.clear();
    backupValues = "";
    assertThat(runInstallation(replicas, "production")).containsPattern("Phase: +Succeeded");
  }

  /** Installs a new single store that is backed up, in place of any that is there. */
  void installWithBackup(BackupBucket s3) {
    namespace.clear();
    acknowledged.clear();
    namespace.run(s3.createSecret());
    backupValues = s3.values();
    var _ = runInstallation(1, "production");
  }

  /**
   * Waits until the backup has all writes, destroys the release with its volumes, and restores it.
   */
  void destroyAndRestore(BackupBucket s3, int replicas) {
    String storeId = storeId();
    long revision = admin("/v1/status").path("revision").asLong();
    await()
        .untilAsserted(
            () -> assertThat(backedUpRevision(storeId)).isGreaterThanOrEqualTo(revision));
    namespace.clear();
    assertThat(namespace.run("kubectl get pvc --output name")).isEmpty();

    namespace.run(s3.createSecret());
    backupValues = s3.values() + "restore: {from: '%s/%s'}".formatted(BackupBucket.URL, storeId);
    var _ = runInstallation(replicas, "restore");

    assertThat(storeId()).isNotEqualTo(storeId);
    assertThat(acknowledged).isNotEmpty();
    awaitAcknowledged();
  }

  private long backedUpRevision(String storeId) {
    return admin("/v1/admin/backups")
        .path("stores")
        .valueStream()
        .filter(store -> store.path("storeId").asString().equals(storeId))
        .flatMap(store -> store.path("ranges").valueStream())
        .mapToLong(range -> range.path("toRevision").asLong())
        .max()
        .orElse(-1);
  }

  String storeId() {
    return admin("/v1/status").path("storeId").asString();
  }

  private JsonNode admin(String path) {
    return namespace.json(get(namespace.pod("varve-0"), "admin", path));
  }

  /** Runs a block of the guide that installs the release, and returns its output. */
  private String runInstallation(int replicas, String block) {
    namespace.run(
        """
        kubectl get crd servicemonitors.monitoring.coreos.com || kubectl create -f manifests/monitoring.yaml
        kubectl wait --for=condition=Established -f manifests/monitoring.yaml
        """);
    writeValues(replicas);
    String output = namespace.run(GUIDE.block(block));
    namespace.run(
        "sed 's|IMAGE|%s|' manifests/client.yaml | kubectl create -f -"
            .formatted(Kubernetes.IMAGE));
    // "kubectl wait" fails if the API server's watch cache does not have the pod yet.
    await().until(() -> namespace.pod("client").isReady());
    awaitMembers(replicas);
    return output;
  }

  /** Keeps the store that an earlier scenario has left, if it is healthy and has this size. */
  void require(int replicas) {
    List<Pod> pods = namespace.pods();
    boolean hasClient = namespace.start("kubectl get pod client").succeeds();
    if (!hasClient || pods.size() != replicas || !pods.stream().allMatch(Pod::isReady)) {
      install(replicas);
    }
  }

  /** Five nodes must fit on two cores. The annotation makes each upgrade replace the pods. */
  private void writeValues(int replicas) {
    namespace.run(
        """
        cat >my-values.yaml <<END
        replicaCount: %s
        etcd: {enabled: true}
        resources:
          requests: {cpu: 300m, memory: 1Gi}
        podAnnotations:
          written: "%s"
        %s
        END
        """
            .formatted(replicas, Instant.now(), backupValues));
  }

  /** Replaces each of three pods by a rolling upgrade. */
  void upgrade() {
    writeValues(3);
    namespace.run(GUIDE.block("upgrade"));
    awaitMembers(3);
  }

  /** Starts a rolling upgrade, and returns once Kubernetes has begun to replace the last pod. */
  void startUpgrade() {
    writeValues(3);
    namespace.run(GUIDE.block("upgrade").replace("--wait", ""));
    await().until(() -> namespace.pod("varve-2").isTerminating());
  }

  void scale(int replicas) {
    namespace.run(GUIDE.block("scale").replace("replicaCount=3", "replicaCount=" + replicas));
    awaitMembers(replicas);
  }

  /** Waits until the rollout is complete, and each node has exactly the pods as its members. */
  void awaitMembers(int replicas) {
    namespace.awaitRollout(replicas);
    List<Pod> pods = namespace.pods();
    List<String> names = pods.stream().map(Pod::name).toList();
    for (Pod pod : pods) {
      await().untilAsserted(() -> assertThat(members(pod)).hasSameElementsAs(names));
    }
  }

  /** A single store reports no members, and is the only one. */
  private List<String> members(Pod pod) {
    JsonNode members = namespace.json(get(pod, "admin", "/v1/cluster")).path("members");
    return members.isEmpty()
        ? List.of(pod.name())
        : members.valueStream().map(member -> member.path("id").asString()).toList();
  }

  /** Returns the status of a gRPC call from the client's pod, which verifies the certificate. */
  String grpcStatus(String etcdUrl) {
    return namespace.run(
        """
        kubectl exec client -- bash -c 'head -c 5 /dev/zero | curl -H "token: $(</secrets/app)" "$@"' - \
          --silent --show-error --max-time 60 --http2 --cacert /secrets/ca.crt --data-binary @- \
          --header 'content-type: application/grpc' --header 'te: trailers' --dump-header - --output /dev/null \
          %s/etcdserverpb.Cluster/MemberList | grep grpc-status
        """
            .formatted(etcdUrl));
  }

  Pod leader() {
    return namespace.pod(admin("/v1/cluster").path("leader").asString());
  }

  /**
   * Runs {@code operation} under writes, and returns these. Demands that none has failed, and that
   * each node has every write that was acknowledged so far.
   */
  List<Write> underWrites(Runnable operation) {
    List<Write> writes;
    try (Command writer = startWriter()) {
      awaitMoreWrites(writer);
      operation.run();
      awaitMoreWrites(writer);
      writes = writer.finish(Kubernetes.PATIENCE).lines().map(Write::parse).toList();
      assertThat(writer.errors()).as("errors of the writer").isEmpty();
    }
    writes.stream().filter(Write::isAcknowledged).map(Write::key).forEach(acknowledged::add);
    awaitAcknowledged();
    assertThat(writes).filteredOn(write -> !write.isAcknowledged()).as("failed writes").isEmpty();
    return writes;
  }

  private void awaitAcknowledged() {
    for (Pod pod : namespace.pods()) {
      await().untilAsserted(() -> assertThat(missingOn(pod)).as("lost on %s", pod).isEmpty());
    }
  }

  private Command startWriter() {
    String classes =
        WriterProgram.class.getProtectionDomain().getCodeSource().getLocation().getPath();
    return namespace.start(
        """
        tar --create --directory '%1$s' %2$s.class | kubectl exec -i client -- tar --extract --directory /tmp
        kubectl exec -i client -- java -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp /tmp %2$s \
          %3$s app/%4$s/ /secrets/app /secrets/ca.crt
        """
            .formatted(classes, WRITER_CLASS, url, Instant.now().getEpochSecond()));
  }

  private static void awaitMoreWrites(Command writer) {
    long before = writer.output().lines().count();
    await()
        .failFast(() -> assertThat(writer.errors()).as("errors of the writer").isEmpty())
        .until(() -> writer.output().lines().count() >= before + 30);
  }

  /** Returns the acknowledged keys that this node's own store lacks, or has with another value. */
  private List<String> missingOn(Pod pod) {
    String scan = get(pod, "app", "/v1/entries?prefix=app/&consistency=local");
    Set<String> stored =
        namespace
            .run(scan + " --header 'Accept: application/x-ndjson'")
            .lines()
            .map(JsonMapper.shared()::readTree)
            .filter(entry -> entry.path("key").equals(entry.path("value")))
            .map(entry -> entry.path("key").asString(""))
            .collect(Collectors.toSet());
    return acknowledged.stream().filter(key -> !stored.contains(key)).toList();
  }

  /** Returns the command that sends a request to one pod, with the token of this name. */
  private String get(Pod pod, String token, String path) {
    return """
    kubectl exec client -- bash -c 'curl -H "Authorization: Bearer $(</secrets/%s)" "$@"' - \
    --silent --show-error --fail-with-body --max-time 60 --cacert /secrets/ca.crt \
    --connect-to ::%s: '%s%s'\
    """
        .formatted(token, pod.address(), url, path);
  }
}
