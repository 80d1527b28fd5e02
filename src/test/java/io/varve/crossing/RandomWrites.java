package io.varve.crossing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.crossing.StoreModel.Value;
import io.varve.web.Api;
import io.varve.web.Api.Response;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Makes each kind of write, in a store and in its model. */
record RandomWrites(Api api, StoreModel model, Random random, SoftAssertions softly) {
  static final List<String> KEYS = List.of("k/a/1", "k/a/2", "k/a/3", "k/b/1");
  private static final List<String> TYPES = List.of("", "text/plain", "application/octet-stream");
  private static final List<String> EXPIRIES =
      List.of("", "2070-01-01T00:00:00Z", "2080-01-01T00:00:00Z");

  /** A touch of a longer value is stored and watched as a renewal. */
  private static final int RENEWED_BYTES = 1024;

  void any() {
    switch (random.nextInt(17)) {
      case 14 -> someKeptRevision().ifPresent(target -> revert("'prefix':'k/a/'", "k/a/", target));
      case 15, 16 -> someKeptRevision().ifPresent(this::revertCommit);
      case 0, 1 -> append();
      case 2 -> pop();
      case 3 -> deleteRange();
      case 4, 7, 8 -> touch();
      case 5 -> rollBackToSavepoint();
      case 6 -> expire();
      default -> put(pick(KEYS));
    }
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private Value newValue() {
    String padding = random.nextBoolean() ? "" : "-".repeat(RENEWED_BYTES);
    return new Value("v" + random.nextInt(1_000_000) + padding, pick(TYPES), pick(EXPIRIES));
  }

  private static String put(String keyJson, Value value) {
    return "{'put':{'key':%s,'value':'%s'%s%s}}"
        .formatted(
            keyJson,
            value.text(),
            value.contentType().isEmpty() ? "" : ",'contentType':'" + value.contentType() + "'",
            value.expiresAt().isEmpty() ? "" : ",'expiresAt':'" + value.expiresAt() + "'");
  }

  void put(String key) {
    Value value = newValue();
    commit(run(put("'" + key + "'", value)), key, value);
  }

  private JsonNode post(String path, String json) {
    Response answer = api.post(path, json.replace('\'', '"'));
    assertThat(answer.status()).as("%s %s: %s", path, json, answer.body()).isBetween(200, 202);
    return answer.json();
  }

  private JsonNode run(String operation) {
    return post("/v1/txn", "{'success':[" + operation + "]}");
  }

  private void commit(JsonNode response, String key, @Nullable Value value) {
    model.commit(response.get("revision").asLong(), Collections.singletonMap(key, value));
  }

  private SortedMap<String, Value> queue() {
    return model.newest().subMap("k/q/", "k/q0");
  }

  void append() {
    Value value = newValue();
    JsonNode response = run(put("{'prefix':'k/q/','revision':true}", value));
    String key = response.at("/results/0/put/key").asString();
    softly.assertThat(queue().tailMap(key)).as("keys from the generated %s on", key).isEmpty();
    commit(response, key, value);
  }

  private void pop() {
    JsonNode response = post("/v1/pop", "{'prefix':'k/q/'}");
    softly.assertThat(response.has("more")).as("more after a pop").isEqualTo(queue().size() > 1);
    if (queue().isEmpty()) {
      assertThat(response.get("entries")).isEmpty();
    } else {
      String key = queue().firstKey();
      assertThat(Value.of(response.at("/entries/0"))).isEqualTo(queue().get(key));
      commit(response, key, null);
    }
  }

  private void deleteRange() {
    Map<String, @Nullable Value> deleted = new HashMap<>();
    model.newest().subMap("k/a/", "k/a0").keySet().forEach(key -> deleted.put(key, null));
    JsonNode response = run("{'deleteRange':{'prefix':'k/a/'}}");
    assertThat(response.at("/results/0/deleteRange/keys").asInt()).isEqualTo(deleted.size());
    model.commit(response.get("revision").asLong(), deleted);
  }

  private void touch() {
    String key = pick(KEYS);
    String until = pick(EXPIRIES.subList(1, 3));
    Value before = model.newest().get(key);
    JsonNode response = run("{'touch':{'key':'%s','expiresAt':'%s'}}".formatted(key, until));
    assertThat(response.at("/results/0/touch/touched").asBoolean()).isEqualTo(before != null);
    if (before != null) {
      commit(response, key, new Value(before.text(), before.contentType(), until));
    }
  }

  /** Leaves out the states around a brief value, whose expiry the model cannot judge. */
  private Optional<Long> someKeptRevision() {
    List<Long> kept =
        model.states.tailMap(model.keptFrom, false).keySet().stream()
            .filter(
                revision ->
                    Stream.of(revision - 1, revision)
                        .flatMap(at -> model.at(at).values().stream())
                        .noneMatch(value -> value.text().equals("brief")))
            .toList();
    return kept.isEmpty() ? Optional.empty() : Optional.of(pick(kept));
  }

  private static boolean isSameOrRenewed(@Nullable Value earlier, @Nullable Value later) {
    return Objects.equals(earlier, later)
        || (earlier != null
            && later != null
            && !earlier.expiresAt().isEmpty()
            && later.expiresAt().compareTo(earlier.expiresAt()) > 0
            && later.equals(new Value(earlier.text(), earlier.contentType(), later.expiresAt())));
  }

  /**
   * Reverts {@code range}, a member of the request, whose keys in the model begin with {@code
   * prefix}.
   */
  void revert(String range, String prefix, long target) {
    Map<String, @Nullable Value> changes = new HashMap<>();
    Stream.concat(model.at(target).keySet().stream(), model.newest().keySet().stream())
        .filter(
            key ->
                key.startsWith(prefix)
                    && !isSameOrRenewed(model.at(target).get(key), model.newest().get(key)))
        .forEach(key -> changes.put(key, model.at(target).get(key)));
    model.commit(
        post("/v1/revert", "{%s,'revision':%s}".formatted(range, target)).get("revision").asLong(),
        changes);
  }

  private void revertCommit(long commit) {
    Map<String, @Nullable Value> changes = new HashMap<>();
    boolean hasChanged = false;
    for (String key : Objects.requireNonNull(model.states.get(commit)).written()) {
      Value before = model.at(commit - 1).get(key);
      if (!isSameOrRenewed(before, model.at(commit).get(key))) {
        hasChanged |= !isSameOrRenewed(model.at(commit).get(key), model.newest().get(key));
        if (!isSameOrRenewed(before, model.newest().get(key))) {
          changes.put(key, before);
        }
      }
    }
    Response response = api.post("/v1/revert", "{\"commit\":" + commit + "}");
    assertThat(response.status())
        .as("revert of commit %s: %s", commit, response.body())
        .isEqualTo(hasChanged ? 412 : 200);
    if (!hasChanged) {
      model.commit(response.json().get("revision").asLong(), changes);
    }
  }

  private void rollBackToSavepoint() {
    String key = pick(KEYS);
    Value value = newValue();
    String path = "/v1/transactions/" + post("/v1/transactions", "{}").get("id").asString();
    var _ =
        post(path + "/operations", "{'operations':[%s]}".formatted(put("'" + key + "'", value)));
    var _ = post(path + "/savepoints", "");
    var _ = post(path + "/operations", "{'operations':[{'deleteRange':{'prefix':'k/'}}]}");
    var _ = post(path + "/savepoints/1/rollback", "");
    commit(post(path + "/commit", ""), key, value);
  }

  /** The store chooses the times and the revision of the delete, so the history tells them. */
  private void expire() {
    String key = pick(KEYS);
    String expiry = pick(List.of("'ttl':'PT0.05S'", "'expiresAt':'2020-01-01T00:00:00Z'"));
    JsonNode response = run("{'put':{'key':'%s','value':'brief',%s}}".formatted(key, expiry));
    if (!expiry.contains("ttl")) {
      JsonNode touch = run("{'touch':{'key':'%s','ttl':'PT1H'}}".formatted(key));
      assertThat(touch.at("/results/0/touch/touched").asBoolean()).as("revived").isFalse();
    }
    JsonNode versions =
        await()
            .atMost(ServerProcess.PATIENCE)
            .until(
                () -> api.get("/v1/history?key=" + key).json().get("versions"),
                all -> all.at("/0/deleted").asBoolean());
    commit(response, key, new Value("brief", "", versions.at("/1/expiresAt").asString("")));
    commit(versions.get(0), key, null);
  }
}
