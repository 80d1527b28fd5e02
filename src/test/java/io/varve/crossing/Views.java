package io.varve.crossing;

import io.varve.crossing.StoreModel.Value;
import io.varve.web.Api;
import io.varve.web.Api.Response;
import io.varve.web.WatchedLines;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.assertj.core.api.SoftAssertions;
import tools.jackson.databind.JsonNode;

/** Compares each way to look at a store with its model. */
record Views(int port, StoreModel model, SoftAssertions softly) {
  private Api api() {
    return new Api(port);
  }

  /** Reads all keys in pages of three. */
  static SortedMap<String, Value> scan(Api api, String query) {
    SortedMap<String, Value> entries = new TreeMap<>();
    String next = "prefix=k/&" + query;
    while (!next.equals("pageToken=")) {
      JsonNode page = api.get("/v1/entries?limit=3&" + next).json();
      page.path("entries").forEach(one -> entries.put(one.get("key").asString(), Value.of(one)));
      next = "pageToken=" + page.path("nextPageToken").asString("");
    }
    return entries;
  }

  /** A state that must be kept is readable, and one that is readable is so in every view. */
  void compareAt(long revision) {
    Response count = api().get("/v1/count?prefix=k/&revision=" + revision);
    boolean isKept = revision >= model.keptFrom || model.holds.containsValue(revision);
    compareKeysAt(Long.toString(revision), revision, _ -> !isKept);
    if (count.status() != 200) {
      softly
          .assertThat(count.status())
          .as("a kept state: %s", count.body())
          .isEqualTo(isKept ? 200 : 410);
      return;
    }
    SortedMap<String, Value> then = model.at(revision);
    softly.assertThat(count.json().get("keys").asInt()).as("count").isEqualTo(then.size());
    Response changes = api().get("/v1/entries?prefix=k/&changedSince=" + revision);
    if (isKept) {
      softly.assertThat(scan(api(), "revision=" + revision)).as("scan").isEqualTo(then);
      softly.assertThat(changes.status()).as("changes since a kept state").isEqualTo(200);
    }
    if (changes.status() == 200) {
      SortedMap<String, Value> updated = new TreeMap<>(then);
      changes.json().get("entries").forEach(change -> apply(change, updated));
      softly.assertThat(updated).as("changes since %s", revision).isEqualTo(model.newest());
    }
  }

  /** Each key has its true value or is refused, and it is refused only where that is allowed. */
  void compareKeysAt(String point, long revision, Predicate<String> mayBeGone) {
    for (String key : RandomWrites.KEYS) {
      Response read = api().get("/v1/entries/" + key + "?revision=" + point);
      if (read.status() != 410 || !mayBeGone.test(key)) {
        softly
            .assertThat(read.body().contains("KEY_NOT_FOUND") ? null : Value.of(read.json()))
            .as("%s at %s: %s", key, point, read.status())
            .isEqualTo(model.at(revision).get(key));
      }
    }
  }

  void compareTag(String name, long revision) {
    compareKeysAt(name, revision, key -> model.erasedTo.getOrDefault(key, 0L) > revision);
    if (model.erasedTo.values().stream().allMatch(erased -> erased <= revision)) {
      softly
          .assertThat(scan(api(), "revision=" + name))
          .as("scan of %s", name)
          .isEqualTo(model.at(revision));
    }
  }

  void compareQuiet(long revision, String value) {
    softly
        .assertThat(
            api()
                .get("/v1/entries?prefix=k.config/&revision=" + revision)
                .json()
                .findValuesAsString("value"))
        .as("the quiet prefix at %s", revision)
        .containsExactly(value);
    softly
        .assertThat(
            api()
                .get("/v1/revisions/" + revision + "/changes")
                .json()
                .at("/differences/0/after/value")
                .asString(""))
        .as("the quiet commit %s", revision)
        .isEqualTo(value);
  }

  /** The record of a hold has the held keys, and the commits after it can be watched. */
  void compareHeld(long revision) {
    compareAt(revision);
    if (revision > model.loggedFrom) { // the revisions after the hold of a restore are lost
      softly.assertThat(scan(api(), "revision=" + (revision + 1))).isEqualTo(model.at(revision));
      String query = "prefix=k/&previous=true&progress=PT1S&after=" + revision;
      try (var watch = WatchedLines.open(port, query)) {
        softly.assertThat(watch.event().findValues("pruned")).as("after a hold").isEmpty();
      }
    }
  }

  private static void apply(JsonNode change, SortedMap<String, Value> entries) {
    if (change.has("deleted")) {
      entries.remove(change.get("key").asString());
    } else {
      entries.put(change.get("key").asString(), Value.of(change));
    }
  }

  private static void renew(JsonNode renewal, SortedMap<String, Value> entries) {
    entries.computeIfPresent(
        renewal.get("key").asString(),
        (_, value) -> new Value(value.text(), value.contentType(), Value.of(renewal).expiresAt()));
  }

  void compareFuture() {
    for (String point : List.of("at=2999-01-01T00:00:00Z", "revision=9007199254740991")) {
      softly.assertThat(api().get("/v1/count?" + point).status()).as(point).isEqualTo(400);
    }
  }

  void compareHistory(String key) {
    List<Long> revisions = new ArrayList<>();
    for (JsonNode version : api().get("/v1/history?key=" + key).json().path("versions")) {
      long revision = version.get("revision").asLong();
      if (revision > model.keptFrom) {
        revisions.addFirst(revision);
        softly
            .assertThat(version.get("deleted").asBoolean() ? null : Value.of(version))
            .as("version %s of %s", revision, key)
            .isEqualTo(model.at(revision).get(key));
      }
    }
    softly.assertThat(revisions).as("history of %s", key).isEqualTo(model.keptVersions(key));
  }

  /** Replays the kept commits from a watch, with their previous values. */
  void compareWatch() {
    SortedMap<String, Value> entries = new TreeMap<>(model.at(model.keptFrom));
    String query = "prefix=k/&previous=true&progress=PT1S&after=" + model.keptFrom;
    try (var watch = WatchedLines.open(port, query)) {
      for (long revision = model.keptFrom; revision < model.states.lastKey(); ) {
        JsonNode commit = watch.event();
        revision = commit.get("revision").asLong();
        for (JsonNode change : commit.get("changes")) {
          softly
              .assertThat(change.has("previous") ? Value.of(change.get("previous")) : null)
              .as("previous value in %s", commit)
              .isEqualTo(entries.get(change.get("key").asString()));
        }
        for (JsonNode range : commit.path("deletedRanges")) {
          entries.subMap(range.get("start").asString(), range.get("end").asString()).clear();
        }
        commit.get("changes").forEach(change -> apply(change, entries));
        commit.path("renewals").forEach(renewal -> renew(renewal, entries));
        softly.assertThat(entries).as("watched commit %s", commit).isEqualTo(model.at(revision));
      }
    }
  }
}
