package io.varve.faults.histories;

import io.varve.faults.cluster.Api;
import io.varve.faults.cluster.Api.Failure;
import io.varve.faults.histories.Step.Kind;
import io.varve.faults.histories.Txn.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Runs one transaction once, in one of the ways that the API offers. */
final class Attempt {
  /** The calls that carry a transaction. */
  enum Via {
    /** One {@code GET}, for a transaction of a single read. */
    GET,
    ONE_SHOT,
    INTERACTIVE,
    READ_ONLY,
    /** An interactive transaction that ends with a rollback, so no read may see its writes. */
    ROLLBACK
  }

  /**
   * The end of an attempt.
   *
   * @param details further keywords of the entry, with their values
   */
  record Completion(Outcome type, List<Step> steps, Map<Object, Object> details) {}

  /** Runs attempts: {@link Attempt#run}, or another client. */
  interface Runner {
    Completion run(Attempt attempt, Via via, String isolation);
  }

  final Keys keys;
  final List<Step> steps;

  /** The key of its own that a writing transaction puts too. */
  final String marker;

  private final Api api;
  private final List<Step> completed = new ArrayList<>();
  private final Map<Object, Object> details = Edn.map();
  private boolean isCommitSent;

  Attempt(Api api, Keys keys, List<Step> steps, String marker) {
    this.api = api;
    this.keys = keys;
    this.steps = steps;
    this.marker = marker;
  }

  Completion run(Via via, String isolation) {
    try {
      JsonNode response =
          switch (via) {
            case GET -> get(steps.getFirst());
            case ONE_SHOT -> oneShot();
            case INTERACTIVE -> commit(interact(isolation));
            case READ_ONLY -> commit(interact("READ_ONLY"));
            case ROLLBACK -> {
              api.post(interact(isolation) + "/rollback");
              throw new Failure("ROLLED_BACK", false);
            }
          };
      String revision = via == Via.GET ? Api.REVISION : "revision"; // an entry has its own
      details.put(Edn.keyword("revision"), response.required(revision).asLong());
      return new Completion(Outcome.OK, completed, details);
    } catch (Failure failure) {
      boolean isUnknown = isCommitSent && failure.mayHaveRun() && Step.writes(steps);
      details.put(Edn.keyword("error"), Edn.keyword(String.valueOf(failure.getMessage())));
      return new Completion(isUnknown ? Outcome.INFO : Outcome.FAIL, steps, details);
    }
  }

  private JsonNode get(Step step) throws Failure {
    String range = "?start=" + keys.name(step.key()) + "&end=" + keys.name(step.end());
    JsonNode response =
        switch (step.kind()) {
          case SCAN -> api.get("/v1/entries" + range);
          case COUNT -> api.get("/v1/count" + range);
          default -> api.get("/v1/entries/" + keys.name(step.key()));
        };
    completed.add(keys.withResult(step, response));
    return response;
  }

  /** An append reads its list first, and the transaction requires the list to be unchanged. */
  private JsonNode oneShot() throws Failure {
    List<Object> conditions = new ArrayList<>();
    List<Object> operations = new ArrayList<>();
    Map<Long, Object> lists = new HashMap<>();
    for (Step step : steps) {
      if (step.kind() == Kind.APPEND) {
        Object before = lists.get(step.key());
        Object after = step.applyTo(before == null ? readAndCompare(step, conditions) : before);
        lists.put(step.key(), after);
        operations.add(Keys.put(keys.name(step.key()), after));
      } else {
        operations.add(keys.operation(step));
      }
    }
    if (Step.writes(steps)) {
      operations.add(Keys.put(marker, 0));
    }
    isCommitSent = true;
    JsonNode response = api.post("/v1/txn", Map.of("compare", conditions, "success", operations));
    if (!response.required("succeeded").asBoolean()) {
      throw new Failure("COMPARE_FAILED", false);
    }
    for (int i = 0; i < steps.size(); i++) {
      completed.add(keys.completed(steps.get(i), response.path("results").required(i)));
    }
    return response;
  }

  private Object readAndCompare(Step step, List<Object> conditions) throws Failure {
    String key = keys.name(step.key());
    JsonNode entry = api.get("/v1/entries/" + key);
    conditions.add(
        entry.has("value")
            ? Map.of("key", key, "revision", Map.of("eq", entry.required("revision").asLong()))
            : Map.of("key", key, "exists", false));
    return Keys.value(entry);
  }

  /** Begins a transaction, runs the steps one call at a time, and returns its path. */
  private String interact(String isolation) throws Failure {
    JsonNode begun = api.post("/v1/transactions", Map.of("isolation", isolation));
    String path = "/v1/transactions/" + begun.required("id").asString();
    details.put(Edn.keyword("snapshot"), begun.required("snapshotRevision").asLong());
    for (Step step : steps) {
      if (step.kind() == Kind.APPEND || step.kind() == Kind.ADD) {
        Step read = Step.read(step.key());
        Object before = keys.completed(read, call(path, keys.operation(read))).value();
        call(path, Keys.put(keys.name(step.key()), step.applyTo(before)));
        completed.add(step);
      } else {
        completed.add(keys.completed(step, call(path, keys.operation(step))));
      }
    }
    if (Step.writes(steps)) {
      call(path, Keys.put(marker, 0));
    }
    return path;
  }

  private JsonNode call(String path, Map<String, ?> operation) throws Failure {
    JsonNode response = api.post(path + "/operations", Map.of("operations", List.of(operation)));
    return response.path("results").required(0);
  }

  private JsonNode commit(String path) throws Failure {
    isCommitSent = true;
    return api.post(path + "/commit");
  }
}
