package io.varve.client.admin;

import io.varve.client.VarveScan;
import io.varve.client.internal.json.JsonBinding;
import io.varve.client.internal.json.ResponseJson;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/**
 * Reads the responses of the administration whose records differ from the JSON. {@link JsonBinding}
 * reads the other responses.
 */
final class AdminJson {
  static final Function<JsonNode, NodeStatus> STATUS =
      JsonBinding.to(
          NodeStatus.class, json -> json.set("problems", json.path("health").get("problems")));

  static final Function<JsonNode, ErasureInfo> ERASURE =
      JsonBinding.to(
          ErasureInfo.class,
          json -> json.put("done", ResponseJson.text(json, "state").equals("done")));

  static final Function<JsonNode, ConsistencyReport> COMPARISON =
      JsonBinding.to(
          ConsistencyReport.class,
          json -> {
            var verdicts = json.putObject("verdicts");
            json.required("nodes")
                .forEach(
                    node -> verdicts.set(ResponseJson.text(node, "id"), node.required("verdict")));
            return json;
          });

  private AdminJson() {}

  static CallerInfo caller(JsonNode json) {
    return new CallerInfo(
        ResponseJson.text(json, "author"),
        ResponseJson.text(json, "id"),
        ResponseJson.list(json.path("groups"), JsonNode::stringValue),
        rights(json),
        ResponseJson.list(json.path("secrets"), ResponseJson::range),
        json.toString());
  }

  static AccessInfo access(JsonNode json) {
    return new AccessInfo(
        ResponseJson.list(json.required("entries"), AdminJson::accessEntry),
        ResponseJson.textOrNull(json, "error"));
  }

  private static AccessInfo.Entry accessEntry(JsonNode json) {
    return new AccessInfo.Entry(
        ResponseJson.text(json, "name"),
        ResponseJson.list(json.required("members"), JsonNode::stringValue),
        rights(json),
        ResponseJson.timeOrNull(json, "expiresAt"),
        json.toString());
  }

  private static CallerInfo.Rights rights(JsonNode owner) {
    Map<String, List<VarveScan>> all = new TreeMap<>();
    for (JsonNode right : owner.required("actions")) {
      all.put(
          ResponseJson.text(right, "action"),
          ResponseJson.list(right.path("ranges"), ResponseJson::range));
    }
    List<VarveScan> read = Objects.requireNonNullElse(all.remove("read"), List.of());
    List<VarveScan> write = Objects.requireNonNullElse(all.remove("write"), List.of());
    return new CallerInfo.Rights(read, write, List.copyOf(all.keySet()));
  }
}
