package io.varve.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The release {@code varve} in a namespace of its own, managed by the real Helm. What the
 * controller of the StatefulSet and the kubelet would do, a test does through this class.
 */
final class Release {
  private static final List<String> KINDS =
      List.of(
          "StatefulSet",
          "ConfigMap",
          "Secret",
          "Service",
          "PersistentVolumeClaim",
          "PodDisruptionBudget",
          "Pod");

  record Result(boolean succeeded, String output) {}

  private final ApiServer server;
  private final String namespace;
  private final Path output;

  Release(ApiServer server, String namespace, Path dir) {
    this.server = server;
    this.namespace = namespace;
    this.output = dir.resolve(namespace + ".txt");
    server.createNamespace(namespace);
  }

  /** Installs or upgrades with these values, each as {@code name=value}, and no others. */
  void apply(String... values) throws Exception {
    Result result = helm(upgrade(values));
    assertThat(result.succeeded()).as(result.output()).isTrue();
  }

  /** Asserts that an upgrade is refused for a reason, and changes no object and no revision. */
  void assertRefused(String reason, String... values) throws Exception {
    Map<String, String> before = versions();
    Result result = helm(upgrade(values));
    assertThat(result.output()).contains(reason);
    assertThat(result.succeeded()).isFalse();
    assertThat(versions()).isEqualTo(before);
  }

  private static String upgrade(String... values) {
    String command = "upgrade --install varve --reset-values " + Chart.DIRECTORY;
    return values.length == 0 ? command : command + " --set " + String.join(",", values);
  }

  private Map<String, String> versions() {
    Map<String, String> versions = new TreeMap<>();
    for (String kind : KINDS) {
      for (Node item : get(kind, "").at("items").items()) {
        Node metadata = item.at("metadata");
        versions.put(
            kind + " " + metadata.at("name").text(), metadata.at("resourceVersion").text());
      }
    }
    return versions;
  }

  /** Runs Helm with arguments that are separated by spaces. */
  Result helm(String arguments) throws Exception {
    return finish(start(arguments));
  }

  private Process start(String arguments) throws IOException {
    List<String> words = new ArrayList<>(List.of(arguments.split(" ", -1)));
    words.add("--namespace=" + namespace);
    return server.helm(words, output);
  }

  private Result finish(Process helm) throws Exception {
    assertThat(helm.waitFor(ApiServer.PATIENCE)).as("Helm ends").isTrue();
    return new Result(helm.exitValue() == 0, Files.readString(output));
  }

  /** Rolls back to a revision of a single store, and runs its hook as the kubelet would. */
  Result rollBackWithHook(int revision) throws Exception {
    String hook = "varve-rollback-check";
    var _ = send("DELETE", "Pod", hook, "");
    Process helm = start("rollback varve " + revision);
    await().atMost(ApiServer.PATIENCE).until(() -> exists("Pod", hook) || !helm.isAlive());
    Node container = get("Pod", hook).at("spec", "containers").items().getFirst();
    var script = new ProcessBuilder(new ArrayList<>()).redirectErrorStream(true);
    for (String words : List.of("command", "args")) {
      container.at(words).items().forEach(word -> script.command().add(word.text()));
    }
    for (Node variable : container.at("env").items()) {
      Node source = variable.at("valueFrom", "configMapKeyRef");
      Node data = get("ConfigMap", source.at("name").text()).at("data");
      script.environment().put(variable.at("name").text(), data.at(source.at("key").text()).text());
    }
    Process check = script.start();
    String printed = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    String phase = check.waitFor() == 0 ? "Succeeded" : "Failed";
    patch("Pod", hook + "/status", "status: {phase: %s}".formatted(phase));
    Result result = finish(helm);
    return new Result(result.succeeded(), printed + result.output());
  }

  /** Replaces the pods by as many as the StatefulSet wants, of its template, and all ready. */
  void rollOut() {
    var _ = send("DELETE", "Pod", "", "").object();
    for (int pod = 0; pod < get("StatefulSet", "varve").at("spec", "replicas").number(); pod++) {
      startPod(pod);
    }
  }

  private void startPod(int ordinal) {
    Node spec = get("StatefulSet", "varve").at("spec");
    String name = "varve-" + ordinal;
    create("Pod", pod(name, spec.at("template")));
    setReady(ordinal, true);
    for (Node claim : spec.at("volumeClaimTemplates").items()) {
      if (!exists("PersistentVolumeClaim", "data-" + name)) {
        create(
            "PersistentVolumeClaim",
            "{metadata: {name: data-%s}, spec: %s}".formatted(name, claim.at("spec").json()));
      }
    }
  }

  /** Returns the pod of a template, with the volume of the claim that a controller would add. */
  static String pod(String name, Node template) {
    String spec = template.at("spec").json();
    if (!template.at("spec", "volumes").named("data").exists()) {
      String claim = "{name: data, persistentVolumeClaim: {claimName: data-%s}}, ".formatted(name);
      spec = spec.replace("\"volumes\":[", "\"volumes\":[" + claim);
    }
    Node metadata = template.at("metadata");
    return "{metadata: {name: %s, labels: %s, annotations: %s}, spec: %s}"
        .formatted(name, metadata.at("labels").json(), metadata.at("annotations").json(), spec);
  }

  void create(String kind, String object) {
    var _ = send("POST", kind, "", object).object();
  }

  void setReady(int ordinal, boolean isReady) {
    String status =
        "status: {conditions: [{type: Ready, status: '%s'}]}".formatted(isReady ? "True" : "False");
    patch("Pod", "varve-" + ordinal + "/status", status);
  }

  /** Deletes a pod, which stays as one that is terminating until {@link #finishStop}. */
  void beginStop(int ordinal) {
    patch("Pod", "varve-" + ordinal, "metadata: {finalizers: [example.com/running]}");
    delete("Pod", "varve-" + ordinal);
  }

  void finishStop(int ordinal) {
    patch("Pod", "varve-" + ordinal, "metadata: {finalizers: []}");
  }

  /** Returns the decoded content of a Secret. */
  Map<String, String> secret(String name) {
    Map<String, String> data = get("Secret", name).at("data").texts();
    data.replaceAll(
        (_, value) -> new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8));
    return data;
  }

  Node get(String kind, String name) {
    return send("GET", kind, name, "").object();
  }

  boolean exists(String kind, String name) {
    return send("GET", kind, name, "").status() == 200;
  }

  void patch(String kind, String name, String patch) {
    var _ = send("PATCH", kind, name, patch).object();
  }

  void delete(String kind, String name) {
    var _ = send("DELETE", kind, name, "").object();
  }

  /** Sends a request for an object, or with an empty name for all of the kind. */
  ApiServer.Response send(String method, String kind, String name, String body) {
    String path = ApiServer.path(namespace, kind);
    return server.send(method, name.isEmpty() ? path : path + "/" + name, body);
  }
}
