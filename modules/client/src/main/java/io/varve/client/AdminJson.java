package io.varve.client;

import static io.varve.client.ResponseJson.list;
import static io.varve.client.ResponseJson.number;
import static io.varve.client.ResponseJson.numberOrNull;
import static io.varve.client.ResponseJson.text;
import static io.varve.client.ResponseJson.textOrNull;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/** Reads the responses to the calls of {@link VarveAdmin}, by the rules of {@link ResponseJson}. */
final class AdminJson {
  private AdminJson() {}

  static NodeStatus status(JsonNode json) {
    return new NodeStatus(
        list(json.at("/health/problems"), JsonNode::asString),
        text(json, "version"),
        text(json, "storeId"),
        text(json, "state"),
        number(json, "revision"),
        number(json, "durableRevision"),
        number(json, "flushedRevision"),
        number(json, "prunedToRevision"),
        json.hasNonNull("retention") ? retention(json.required("retention")) : null,
        number(json, "keys"),
        json.hasNonNull("keysRevision") ? Long.valueOf(number(json, "keysRevision")) : null,
        number(json, "diskFreeBytes"),
        json.toString());
  }

  private static RetentionInfo retention(JsonNode json) {
    return new RetentionInfo(
        number(json, "historyBytes"),
        number(json, "maxHistoryBytes"),
        json.required("shortened").booleanValue(),
        list(json.required("rules"), AdminJson::retentionRule));
  }

  private static RetentionInfo.Rule retentionRule(JsonNode json) {
    String oldestTime = textOrNull(json, "oldestTime");
    return new RetentionInfo.Rule(
        ResponseJson.keyOrNull(json, "prefix"),
        Duration.parse(text(json, "keepAge")),
        json.required("keepVersions").intValue(),
        number(json, "oldestRevision"),
        oldestTime == null ? null : Instant.parse(oldestTime),
        json.required("shortened").booleanValue());
  }

  static NodeLimits limits(JsonNode json) {
    return new NodeLimits(
        number(json, "keyBytes"),
        number(json, "valueBytes"),
        number(json, "transactionOperations"),
        number(json, "transactionBytes"),
        json.toString());
  }

  static HotKey hotKey(JsonNode json) {
    return new HotKey(ResponseJson.key(json), number(json, "conflicts"), json.toString());
  }

  static FlushReport flush(JsonNode json) {
    return new FlushReport(
        number(json, "versions"),
        number(json, "bytes"),
        number(json, "lastRevision"),
        json.toString());
  }

  static PruneReport prune(JsonNode json) {
    return new PruneReport(
        json.required("dryRun").booleanValue(),
        number(json, "versions"),
        number(json, "bytes"),
        number(json, "prunedToRevision"),
        json.required("complete").booleanValue(),
        json.toString());
  }

  static CheckpointInfo checkpoint(JsonNode json) {
    String createdAt = textOrNull(json, "createdAt");
    return new CheckpointInfo(
        text(json, "id"),
        numberOrNull(json, "revision"),
        numberOrNull(json, "bytes"),
        createdAt == null ? null : Instant.parse(createdAt),
        json.toString());
  }

  static VerificationReport verification(JsonNode json) {
    return new VerificationReport(
        json.required("ok").booleanValue(),
        list(json.required("problems"), JsonNode::asString),
        json.toString());
  }

  static RestoreReport restore(JsonNode json) {
    return new RestoreReport(
        text(json, "storeId"),
        number(json, "revision"),
        textOrNull(json, "replacedCheckpoint"),
        list(json.path("warnings"), JsonNode::asString),
        json.toString());
  }

  static ErasureInfo erasure(JsonNode json) {
    JsonNode found = json.path("found");
    return new ErasureInfo(
        number(json, "revision"),
        text(json, "state").equals("done"),
        list(
            json.required("waitingFor"),
            one ->
                new ErasureInfo.Obstacle(
                    text(one, "kind"), textOrNull(one, "name"), text(one, "detail"))),
        list(json.required("copiesOutside"), JsonNode::asString),
        found.isObject()
            ? new ErasureInfo.Found(
                number(found, "oldValues"),
                number(found, "currentValues"),
                list(found.required("tags"), JsonNode::asString))
            : null,
        json.toString());
  }

  static BackupInfo backups(JsonNode json) {
    return new BackupInfo(
        textOrNull(json, "error"),
        list(json.required("stores"), AdminJson::backedUpStore),
        json.toString());
  }

  private static BackupInfo.Store backedUpStore(JsonNode json) {
    return new BackupInfo.Store(
        text(json, "storeId"),
        json.required("current").booleanValue(),
        list(json.required("ranges"), AdminJson::restorableRange));
  }

  private static BackupInfo.Range restorableRange(JsonNode json) {
    return new BackupInfo.Range(
        number(json, "fromRevision"),
        Instant.parse(text(json, "fromTime")),
        number(json, "toRevision"),
        Instant.parse(text(json, "toTime")));
  }

  static HoldInfo hold(JsonNode json) {
    return new HoldInfo(
        text(json, "id"),
        number(json, "revision"),
        textOrNull(json, "label"),
        Instant.parse(text(json, "expiresAt")),
        json.toString());
  }

  static MirrorInfo mirror(JsonNode json) {
    return new MirrorInfo(
        text(json, "name"),
        text(json, "state"),
        textOrNull(json, "reason"),
        numberOrNull(json, "revision"),
        json.toString());
  }

  static ClusterInfo cluster(JsonNode json) {
    return new ClusterInfo(
        textOrNull(json, "leader"),
        list(json.required("members"), AdminJson::member),
        json.toString());
  }

  static ComparisonReport comparison(JsonNode json) {
    Map<String, String> verdicts = new HashMap<>();
    json.required("nodes").forEach(node -> verdicts.put(text(node, "id"), text(node, "verdict")));
    return new ComparisonReport(
        json.required("ok").booleanValue(), number(json, "revision"), verdicts, json.toString());
  }

  private static ClusterInfo.Member member(JsonNode json) {
    return new ClusterInfo.Member(text(json, "id"), text(json, "address"), text(json, "http"));
  }

  /** A server of version 0.4.0 sends only the name and the actions. */
  static CallerInfo caller(JsonNode json) {
    String name = ResponseJson.text(json, "name");
    return new CallerInfo(
        json.path("author").asString(name),
        json.path("id").asString(name),
        ResponseJson.list(json.path("groups"), JsonNode::stringValue),
        rights(json),
        ranges(json.path("secrets")),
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
        ResponseJson.expiresAt(json),
        json.toString());
  }

  private static CallerInfo.Rights rights(JsonNode owner) {
    Map<String, List<Scan>> all = new TreeMap<>();
    owner
        .required("actions")
        .forEach(
            right -> all.put(ResponseJson.text(right, "action"), ranges(right.path("ranges"))));
    List<Scan> read = Objects.requireNonNullElse(all.remove("read"), List.of());
    List<Scan> write = Objects.requireNonNullElse(all.remove("write"), List.of());
    return new CallerInfo.Rights(read, write, List.copyOf(all.keySet()));
  }

  private static List<Scan> ranges(JsonNode bounds) {
    return ResponseJson.list(
        bounds,
        range ->
            Scan.range(
                ResponseJson.keyOrNull(range, "start"), ResponseJson.keyOrNull(range, "end")));
  }
}
