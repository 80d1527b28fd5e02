package io.varve.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A namespace with the release {@code varve}, and an operator's shell in which it is the current
 * one. The working directory of that shell has the chart in {@code helm/varve}.
 */
final class Namespace {
  private final Kubernetes kubernetes;
  private final String name;
  private final String prologue;

  /** Creates the namespace under the Pod Security level {@code level}, unless it exists. */
  Namespace(Kubernetes kubernetes, String name, String level) {
    this.kubernetes = kubernetes;
    this.name = name;
    String directory = Kubernetes.RESULTS.resolveSibling("shells").resolve(name).toString();
    this.prologue = "cd '%s'; export KUBECONFIG=$PWD/kubeconfig\n".formatted(directory);
    kubernetes.run(
        """
        kubectl get namespace %1$s || kubectl create namespace %1$s
        kubectl label namespace %1$s --overwrite pod-security.kubernetes.io/enforce=%2$s
        kubectl --namespace %1$s wait --for=create serviceaccount/default
        install --directory --mode 700 '%3$s'
        ln --symbolic --force "$PWD/helm" "$PWD/modules/system-tests/kubernetes/manifests" '%3$s'
        kubectl config view --minify --flatten >'%3$s/kubeconfig'
        kubectl config --kubeconfig '%3$s/kubeconfig' set-context --current --namespace %1$s
        """
            .formatted(name, level, directory));
  }

  /** Waits for a condition of the cluster, asking rarely enough not to slow it down. */
  static ConditionFactory await() {
    return Awaitility.await()
        .atMost(Kubernetes.PATIENCE)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(2));
  }

  String name() {
    return name;
  }

  Command start(String script) {
    return kubernetes.start(prologue + script);
  }

  /** Runs lines of bash, each of which must succeed, and returns their standard output. */
  String run(String script) {
    return kubernetes.run(prologue + script);
  }

  JsonNode json(String script) {
    return JsonMapper.shared().readTree(run(script));
  }

  /** Returns the pods of the StatefulSet, in the order of their numbers. */
  List<Pod> pods() {
    return json("kubectl get pods --selector app.kubernetes.io/component=server --output json")
        .path("items")
        .valueStream()
        .map(Pod::new)
        .toList();
  }

  Pod pod(String podName) {
    return new Pod(json("kubectl get pod --output json " + podName));
  }

  /** Waits until there are exactly so many pods, all ready and of the newest revision. */
  void awaitRollout(int replicas) {
    await()
        .untilAsserted(
            () -> {
              JsonNode set = json("kubectl get statefulset varve --output json");
              assertThat(set.at("/status/observedGeneration"))
                  .isEqualTo(set.at("/metadata/generation"));
              String revision = set.at("/status/updateRevision").asString();
              assertThat(pods())
                  .hasSize(replicas)
                  .allMatch(pod -> pod.isReady() && pod.revision().equals(revision));
            });
  }

  /** Returns the time from the end of a process's start to the readiness of its pod, rounded up. */
  Duration readinessDelay(Pod pod) {
    String line =
        run("kubectl logs --timestamps %s | grep 'Started VarveApplication'".formatted(pod.name()));
    Instant started = OffsetDateTime.parse(line.substring(0, line.indexOf(' '))).toInstant();
    return Duration.between(started, pod.readyBy());
  }

  /** Deletes the release, and everything else in the namespace that the test makes. */
  void clear() {
    run(
        """
        helm uninstall varve --ignore-not-found --wait
        kubectl delete pod,pvc,secret --all
        """);
  }
}
