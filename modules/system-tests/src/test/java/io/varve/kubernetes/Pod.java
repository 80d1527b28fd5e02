package io.varve.kubernetes;

import java.time.Instant;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** A pod of Varve, as the API server reported it at one moment. */
record Pod(JsonNode json) {
  String name() {
    return text("/metadata/name");
  }

  /** Distinguishes this pod from earlier ones of the same name. */
  String uid() {
    return text("/metadata/uid");
  }

  String revision() {
    return text("/metadata/labels/controller-revision-hash");
  }

  String node() {
    return text("/spec/nodeName");
  }

  String address() {
    return text("/status/podIP");
  }

  String phase() {
    return text("/status/phase");
  }

  /** Returns the id of the container, without the name of the runtime. */
  String container() {
    return text("/status/containerStatuses/0/containerID").replaceFirst(".*//", "");
  }

  int restarts() {
    return json.at("/status/containerStatuses/0/restartCount").asInt(0);
  }

  boolean isTerminating() {
    return json.path("metadata").has("deletionTimestamp");
  }

  /** Kubernetes itself counts a terminating pod as ready while its probe passes. */
  boolean isReady() {
    return !isTerminating() && readyCondition().path("status").asString("").equals("True");
  }

  /** Returns the end of the second in which the pod became ready: Kubernetes keeps no fraction. */
  Instant readyBy() {
    return Instant.parse(readyCondition().path("lastTransitionTime").asString()).plusSeconds(1);
  }

  private JsonNode readyCondition() {
    return json.at("/status/conditions")
        .valueStream()
        .filter(condition -> condition.path("type").asString().equals("Ready"))
        .findAny()
        .orElseGet(MissingNode::getInstance);
  }

  private String text(String pointer) {
    return json.at(pointer).asString("");
  }

  @Override
  public String toString() {
    String state = isTerminating() ? "terminating" : isReady() ? "ready" : "not ready";
    return "%s (%s, %s, %s restarts)".formatted(name(), phase(), state, restarts());
  }
}
