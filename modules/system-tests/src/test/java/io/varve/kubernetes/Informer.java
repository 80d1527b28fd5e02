package io.varve.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A cache of all objects of one resource, which is listed and then follows a watch. It demands
 * events in order. Thread-safe, if one thread calls {@link #follow}.
 */
final class Informer {
  private final String resource;
  private volatile Map<String, Long> cache = Map.of();
  private long events;
  private int lists;
  private long version;

  /** Lists a resource of the core group, such as {@code pods}. */
  Informer(String resource) {
    this.resource = resource;
    fill();
  }

  private synchronized void fill() {
    JsonNode list = get("");
    cache = versions(list);
    version = version(list);
    lists++;
  }

  /** Applies the events of one watch, which the API server ends after some seconds. */
  void follow() {
    String query = "?watch=true&allowWatchBookmarks=true&timeoutSeconds=10&resourceVersion=";
    Map<String, Long> next = new HashMap<>(cache);
    for (String line : request(query + version).lines().toList()) {
      JsonNode event = JsonMapper.shared().readTree(line);
      if (event.at("/object/code").asInt(0) == 410) {
        // The API server has refilled its own cache, as it does after 30 s without a leader.
        fill();
        return;
      }
      apply(event, next);
    }
    cache = Map.copyOf(next);
  }

  private synchronized void apply(JsonNode event, Map<String, Long> objects) {
    String type = event.path("type").asString("");
    JsonNode object = event.path("object");
    assertThat(type).as("%s", event).isIn("BOOKMARK", "ADDED", "MODIFIED", "DELETED");
    if (!type.equals("BOOKMARK")) {
      assertThat(version(object)).as("the order of %s", event).isGreaterThan(version);
      var before =
          type.equals("DELETED")
              ? objects.remove(name(object))
              : objects.put(name(object), version(object));
      assertThat(before == null).as("is new: %s", event).isEqualTo(type.equals("ADDED"));
      events++;
    }
    version = Math.max(version, version(object));
  }

  String resource() {
    return resource;
  }

  /** Returns the resource version of each object, by {@code namespace/name}. */
  Map<String, Long> cache() {
    return cache;
  }

  /** A second list would hide a lost event, so the lists are part of the result. */
  synchronized String summary() {
    return "%s: %s lists, %s events, %s objects".formatted(resource, lists, events, cache.size());
  }

  /** Asks the API server for what {@link #cache} should have. */
  Map<String, Long> list(String query) {
    return versions(get(query));
  }

  private JsonNode get(String query) {
    return JsonMapper.shared().readTree(request(query));
  }

  private String request(String query) {
    return Kubernetes.script("api", "/api/v1/" + resource + query, "--fail-with-body")
        .finish(Kubernetes.PATIENCE);
  }

  private static Map<String, Long> versions(JsonNode list) {
    return list.path("items")
        .valueStream()
        .collect(Collectors.toMap(Informer::name, Informer::version));
  }

  private static String name(JsonNode object) {
    JsonNode metadata = object.path("metadata");
    return metadata.path("namespace").asString() + "/" + metadata.path("name").asString();
  }

  private static long version(JsonNode object) {
    return Long.parseLong(object.at("/metadata/resourceVersion").asString());
  }
}
