package io.varve.crossing;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** What a store must show: each of its states, by revision. */
final class StoreModel {
  static final String QUIET_KEY = "k.config/release";

  /** What a key holds. An attribute that it lacks is empty. */
  record Value(String text, String contentType, String expiresAt) {
    static Value of(JsonNode entry) {
      return new Value(
          entry.path("value").asString(""),
          entry.path("contentType").asString(""),
          entry.path("expiresAt").asString(""));
    }
  }

  /** The state after a commit, and the keys that the commit wrote. */
  record State(SortedMap<String, Value> entries, Set<String> written) {}

  final NavigableMap<Long, State> states = new TreeMap<>();

  /** The held revisions, by the id of the hold. */
  final Map<String, Long> holds = new HashMap<>();

  /** The tagged revisions of {@code k/}, by name. */
  final Map<String, Long> tags = new TreeMap<>();

  /** For each key, the last revision that has superseded an erased version. */
  final Map<String, Long> erasedTo = new HashMap<>();

  /** The values of {@link #QUIET_KEY}, by revision. Nothing may ever remove one. */
  final NavigableMap<Long, String> quiet = new TreeMap<>();

  /** Nothing at or after this revision may be pruned. */
  long keptFrom;

  /** The revision at which the log began. */
  long loggedFrom;

  StoreModel(long revision, SortedMap<String, Value> entries) {
    states.put(revision, new State(entries, Set.of()));
    keptFrom = revision;
  }

  StoreModel copy() {
    StoreModel copy = new StoreModel(keptFrom, newest());
    copy.states.clear();
    copy.states.putAll(states);
    copy.holds.putAll(holds);
    copy.tags.putAll(tags);
    copy.erasedTo.putAll(erasedTo);
    copy.quiet.putAll(quiet);
    return copy;
  }

  SortedMap<String, Value> newest() {
    return states.lastEntry().getValue().entries();
  }

  SortedMap<String, Value> at(long revision) {
    return Objects.requireNonNull(states.floorEntry(revision)).getValue().entries();
  }

  /** Records a commit; a null value deletes its key. */
  void commit(long revision, Map<String, @Nullable Value> changes) {
    SortedMap<String, Value> next = new TreeMap<>(newest());
    Set<String> written = new HashSet<>();
    changes.forEach(
        (key, value) -> {
          Value before = value == null ? next.remove(key) : next.put(key, value);
          if (value != null || before != null) {
            written.add(key);
          }
        });
    if (!written.isEmpty()) {
      states.put(revision, new State(next, written));
    }
  }

  /** The revisions after {@link #keptFrom} that wrote {@code key}. */
  List<Long> keptVersions(String key) {
    return states.tailMap(keptFrom, false).entrySet().stream()
        .filter(state -> state.getValue().written().contains(key))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Records an erasure, which has trimmed the log. */
  void erased(String prefix, long revision) {
    RandomWrites.KEYS.stream()
        .filter(key -> key.startsWith(prefix))
        .forEach(key -> erasedTo.put(key, revision));
    keptFrom = revision;
    loggedFrom = revision;
  }
}
