package io.varve.faults.histories;

import io.varve.faults.cluster.Api;
import io.varve.faults.cluster.Api.Failure;
import io.varve.faults.histories.Step.Kind;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/** Numbered keys below a prefix, whose values are stored as EDN. Translates steps to the API. */
record Keys(String prefix) {
  /** All keys at one revision, with their values and the revisions that wrote them. */
  record State(long revision, Map<Long, Object> values, Map<Long, Long> revisions) {}

  String name(long key) {
    return prefix + String.format(Locale.ROOT, "%09d", key);
  }

  /** Returns the operation of {@code /v1/txn} for a step. The API has none for an append. */
  Map<String, ?> operation(Step step) {
    String key = name(step.key());
    Map<String, ?> range = Map.of("start", key, "end", name(step.end()));
    return switch (step.kind()) {
      case READ -> Map.of("get", Map.of("key", key));
      case WRITE -> put(key, step.value());
      case ADD -> Map.of("add", Map.of("key", key, "delta", step.value()));
      case DELETE -> Map.of("delete", Map.of("key", key));
      case SCAN -> Map.of("scan", range);
      case COUNT -> Map.of("count", range);
      case DELETE_RANGE -> Map.of("deleteRange", range);
      case APPEND -> throw new IllegalArgumentException("An append is a read and a put: " + step);
    };
  }

  static Map<String, ?> put(String key, Object value) {
    return Map.of("put", Map.of("key", key, "value", Edn.print(value)));
  }

  /** Returns the step with the result of its operation. */
  Step completed(Step step, JsonNode result) {
    JsonNode read =
        step.kind() == Kind.READ ? result.at("/get/entry") : result.path(Edn.name(step.kind()));
    return withResult(step, read);
  }

  /** Returns the step with what it has read: an entry, a page or a count. */
  Step withResult(Step step, JsonNode read) {
    return switch (step.kind()) {
      case READ -> step.withValue(value(read));
      case SCAN -> step.withValue(values(read));
      case COUNT -> step.withValue(read.required("keys").asLong());
      default -> step;
    };
  }

  static Object value(JsonNode entry) {
    return entry.has("value") ? Edn.parse(entry.path("value").asString()) : Edn.NIL;
  }

  private Map<Long, Object> values(JsonNode page) {
    Map<Long, Object> values = new TreeMap<>();
    page.required("entries").forEach(entry -> values.put(number(entry), value(entry)));
    return values;
  }

  State readAll(Api api) throws Failure {
    JsonNode page = api.get("/v1/entries?prefix=" + prefix);
    State state = new State(page.required("revision").asLong(), new TreeMap<>(), new TreeMap<>());
    while (true) {
      state.values.putAll(values(page));
      for (JsonNode entry : page.path("entries")) {
        state.revisions.put(number(entry), entry.required("revision").asLong());
      }
      if (!page.has("nextPageToken")) {
        return state;
      }
      page = api.get("/v1/entries?pageToken=" + page.path("nextPageToken").asString());
    }
  }

  private long number(JsonNode entry) {
    return Long.parseLong(entry.required("key").asString().substring(prefix.length()));
  }
}
