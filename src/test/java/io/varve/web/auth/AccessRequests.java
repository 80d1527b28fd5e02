package io.varve.web.auth;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.security.access.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Generates valid requests of every shape, and says what each takes. For one thread. */
final class AccessRequests {
  private static final String JSON = "application/json";
  private static final List<String> LETTERS = List.of("a", "b/", "c");

  private final Random random;

  AccessRequests(Random random) {
    this.random = random;
  }

  /**
   * What has to be granted.
   *
   * @param range the keys, or null where any will do
   * @param isSome whether one key of the range is enough
   */
  record Need(Action action, @Nullable KeyRange range, boolean isSome) {
    Need(Action action, @Nullable KeyRange range) {
      this(action, range, false);
    }
  }

  /** A request; {@code needs} are all that it takes. */
  record Draft(String method, String path, String body, String contentType, List<Need> needs) {
    boolean isRead() {
      return method.equals("GET");
    }

    @Override
    public String toString() {
      return method + " " + path + " " + body + " needs " + needs;
    }
  }

  /** A part of a request, such as an operation in JSON, and what it takes. */
  private record Part(String text, List<Need> needs) {
    Part(String text, Need need) {
      this(text, List.of(need));
    }

    Need need() {
      return needs.getFirst();
    }
  }

  /** All keys that requests are about. */
  static List<String> keys() {
    List<String> keys = new ArrayList<>();
    for (String one : LETTERS) {
      keys.add(one);
      for (String two : LETTERS) {
        keys.add(one + two);
        LETTERS.forEach(three -> keys.add(one + two + three));
      }
    }
    return keys;
  }

  /** A prefix that some of the keys have. */
  String prefix() {
    return random.nextBoolean() ? letter() : letter() + letter();
  }

  private String letter() {
    return LETTERS.get(random.nextInt(LETTERS.size()));
  }

  private String key() {
    return random.nextBoolean() ? prefix() : prefix() + letter();
  }

  /** A request that is whole in itself. */
  Draft next() {
    return switch (random.nextInt(23)) {
      case 0, 1 -> onKey("/v1");
      case 2, 3, 4 -> scan("/v1", random.nextInt(4) == 0 ? "application/x-ndjson" : JSON);
      case 5 -> history();
      case 6, 7, 8, 9 -> transaction();
      case 10, 11 -> batch();
      case 12, 13 -> bulk();
      case 14 -> revision();
      case 15 -> watch();
      case 16 -> {
        Part range = range();
        yield get("/v1/count?whole=false" + range.text(), JSON, range.needs());
      }
      case 17 -> {
        Part range = pop();
        yield post("/v1/pop", range.text(), range.needs());
      }
      case 18 -> {
        String prefix = prefix();
        Need write = new Need(Action.WRITE, KeyRange.prefix(Key.of(prefix)));
        yield new Draft("DELETE", "/v1/entries?prefix=" + prefix, "", "", List.of(write));
      }
      case 19, 20 -> {
        Part range = range();
        yield random.nextBoolean()
            ? get("/v1/diff?from=0&values=true" + range.text(), JSON, range.needs())
            : get("/v1/timeline?buckets=1", JSON, List.of(new Need(Action.READ, null)));
      }
      case 21 -> revert();
      default -> service();
    };
  }

  /**
   * A request about commits above {@code prunedTo}, earlier states, tags, jobs, locks or reports.
   * It lists no needs, because it serves to compare responses.
   */
  Draft beyondKeys(long prunedTo, long newest) {
    long revision =
        random.nextBoolean()
            ? Math.max(1, newest - random.nextInt(6))
            : 1 + random.nextLong(newest);
    long commit = revision > prunedTo ? revision : random.nextLong(prunedTo, newest) + 1;
    String prefix = random.nextBoolean() ? "b/" : prefix();
    String query = random.nextBoolean() ? "" : "prefix=" + prefix;
    String range = query.isEmpty() ? "" : ",'prefix':'" + prefix + "'";
    String state = random.nextBoolean() ? "t" : Long.toString(revision);
    String named = "{'queue':'" + prefix + "'";
    return switch (random.nextInt(24)) {
      case 0, 1, 2, 3, 4 ->
          post(
              "/v1/revert",
              "{'commit':%s,'dryRun':%s%s}".formatted(commit, random.nextInt(4) > 0, range));
      case 5, 6 -> get("/v1/revisions/" + commit);
      case 7, 8 -> get("/v1/revisions/" + commit + "/changes?" + query);
      case 9 -> get("/v1/log?before=" + state + "&" + query);
      case 10 -> get((random.nextBoolean() ? "/v1/timeline?buckets=1&" : "/v1/usage?") + query);
      case 11 -> get("/v1/diff?prefix=" + prefix + "&from=" + state);
      case 12 -> get("/v1/entries?prefix=" + prefix + "&revision=" + state);
      case 13 -> get("/v1/tags?" + query + (random.nextBoolean() ? "&name=t" : ""));
      case 14 -> post("/v1/tags", "{'name':'t','prefix':'%s','move':true}".formatted(prefix));
      case 15 -> new Draft("DELETE", "/v1/tags?name=t&prefix=" + prefix, "", "", List.of());
      case 16 -> get((random.nextBoolean() ? "/v1/queues?" : "/v1/locks?") + query);
      case 17 -> get("/v1/queues/jobs?queue=" + prefix);
      case 18 -> post("/v1/queues/add", named + ",'value':'v'}");
      case 19 -> post("/v1/queues/claim", named + ",'lease':'PT1H'}");
      case 20 -> post("/v1/queues/take-back", named + ",'caller':'token:team'}");
      case 21 -> post("/v1/locks/acquire", "{'lock':'%s','lease':'PT1H'}".formatted(prefix));
      case 22 -> get("/v1/reports?" + query);
      default -> get("/v1/conflicts/top");
    };
  }

  private Draft revert() {
    String prefix = prefix();
    KeyRange range = KeyRange.prefix(Key.of(prefix));
    boolean isDryRun = random.nextBoolean();
    return post(
        "/v1/revert",
        "{\"prefix\":\"%s\",\"revision\":0,\"dryRun\":%s}".formatted(prefix, isDryRun),
        List.of(
            new Need(Action.READ, range), new Need(isDryRun ? Action.READ : Action.WRITE, range)));
  }

  /** A request within the open transaction at {@code path}. */
  Draft inTransaction(String path) {
    return switch (random.nextInt(5)) {
      case 0, 1 -> onKey(path);
      case 2 -> scan(path, JSON);
      default -> {
        List<Part> parts = parts(this::operation);
        yield post(path + "/operations", "{\"operations\":" + list(parts) + "}", needs(parts));
      }
    };
  }

  private Draft service() {
    Need admin = new Need(Action.ADMINISTER, KeyRange.ALL);
    Need operator = new Need(Action.OPERATE, KeyRange.ALL);
    return switch (random.nextInt(6)) {
      case 0 -> get("/v1/status", JSON, List.of(new Need(Action.OBSERVE, KeyRange.ALL)));
      case 1 -> get("/v1/limits", JSON, List.of());
      case 2 -> get("/v1/admin/holds", JSON, List.of(operator));
      case 3 -> get("/v1/admin/checkpoints", JSON, List.of(operator));
      case 4 -> post("/v1/admin/prune", "{\"dryRun\":true}", List.of(operator));
      default -> post("/v1/admin/prune", "{\"keepAge\":\"PT9H\"}", List.of(admin));
    };
  }

  private Draft onKey(String base) {
    String key = key();
    String inPath = random.nextBoolean() ? key.replace("/", "%2F") : key;
    String path = base + "/kv/" + inPath;
    Need write = new Need(Action.WRITE, single(key));
    return switch (random.nextInt(4)) {
      case 0 -> new Draft("PUT", path, "v" + random.nextInt(100), "text/plain", List.of(write));
      case 1 -> new Draft("DELETE", path, "", "", List.of(write));
      default -> get(path, JSON, List.of(new Need(Action.READ, single(key))));
    };
  }

  private Draft revision() {
    int revision = random.nextInt(6);
    String path = "/v1/revisions/" + revision;
    Need some = new Need(Action.READ, null);
    if (revision == 0) {
      return get("/v1/log", JSON, List.of(some));
    }
    return get(random.nextBoolean() ? path : "/v1/tags", JSON, List.of(some));
  }

  private Draft history() {
    String key = key();
    return get("/v1/history?key=" + key, JSON, List.of(new Need(Action.READ, single(key))));
  }

  private Draft scan(String base, String accept) {
    String query = "?reverse=" + (accept.equals(JSON) && random.nextBoolean());
    Part range = range();
    return get(base + "/entries" + query + range.text(), accept, List.of(range.need()));
  }

  /**
   * One that never begins: the position is of another store, which is told only to who may read.
   */
  private Draft watch() {
    Part range = range();
    return get(
        "/v1/watch?after=1111111111111111-1" + range.text(),
        "application/x-ndjson",
        List.of(new Need(Action.READ, range.need().range(), true)));
  }

  /** A range as parameters of a query. */
  private Part range() {
    return switch (random.nextInt(4)) {
      case 0 -> new Part("", new Need(Action.READ, KeyRange.ALL));
      case 1 -> {
        String from = key();
        String to = from + letter();
        yield new Part(
            "&start=" + from + "&end=" + to,
            new Need(Action.READ, new KeyRange(Key.of(from), Key.of(to))));
      }
      default -> {
        String prefix = prefix();
        yield new Part("&prefix=" + prefix, new Need(Action.READ, KeyRange.prefix(Key.of(prefix))));
      }
    };
  }

  private Draft transaction() {
    List<Part> compare = parts(this::condition);
    List<Part> success = parts(this::operation);
    List<Part> failure = parts(this::operation);
    List<Need> needs = new ArrayList<>(needs(compare));
    needs.addAll(needs(success));
    needs.addAll(needs(failure));
    return post(
        "/v1/txn",
        "{\"compare\":%s,\"success\":%s,\"failure\":%s}"
            .formatted(list(compare), list(success), list(failure)),
        needs);
  }

  private Draft batch() {
    List<Part> parts = parts(this::write);
    return post("/v1/batch", "{\"operations\":" + list(parts) + "}", needs(parts));
  }

  private Draft bulk() {
    List<Part> parts = parts(this::write);
    List<Need> needs = new ArrayList<>(needs(parts));
    needs.add(new Need(Action.WRITE, null));
    String lines = parts.stream().map(Part::text).collect(Collectors.joining("\n"));
    return new Draft("POST", "/v1/bulk", lines, "application/x-ndjson", needs);
  }

  private List<Part> parts(Supplier<Part> part) {
    List<Part> parts = new ArrayList<>();
    for (int i = random.nextInt(3); i >= 0; i--) {
      parts.add(part.get());
    }
    return parts;
  }

  /** The object of a pop, which reads and writes. */
  private Part pop() {
    String prefix = prefix();
    KeyRange range = KeyRange.prefix(Key.of(prefix));
    return new Part(
        "{\"prefix\":\"" + prefix + "\"}",
        List.of(new Need(Action.READ, range), new Need(Action.WRITE, range)));
  }

  private Part condition() {
    if (random.nextInt(4) == 0) {
      String prefix = prefix();
      String test = random.nextBoolean() ? "\"count\":{\"lt\":3}" : "\"unchangedSince\":0";
      return new Part(
          "{\"range\":{\"prefix\":\"" + prefix + "\"}," + test + "}",
          new Need(Action.READ, KeyRange.prefix(Key.of(prefix))));
    }
    String key = key();
    String test =
        switch (random.nextInt(3)) {
          case 0 -> "\"exists\":" + random.nextBoolean();
          case 1 -> "\"revision\":{\"gt\":" + random.nextInt(10) + "}";
          default -> "\"value\":{\"eq\":\"v1\"}";
        };
    return new Part("{\"key\":\"" + key + "\"," + test + "}", new Need(Action.READ, single(key)));
  }

  private Part operation() {
    String key = key();
    return switch (random.nextInt(9)) {
      case 8 -> // of a key that no other request writes, so that its value is a number
          new Part(
              "{\"increment\":{\"key\":\"" + key + "-n\",\"delta\":1}}",
              new Need(Action.WRITE, single(key + "-n")));
      case 7 -> {
        String prefix = prefix();
        yield new Part(
            "{\"deleteRange\":{\"prefix\":\"" + prefix + "\"}}",
            new Need(Action.WRITE, KeyRange.prefix(Key.of(prefix))));
      }
      case 6 ->
          new Part("{\"touch\":{\"key\":\"" + key + "\"}}", new Need(Action.WRITE, single(key)));
      case 4 -> {
        Part pop = pop();
        yield new Part("{\"pop\":" + pop.text() + "}", pop.needs());
      }
      case 5 -> {
        String prefix = prefix();
        yield new Part(
            "{\"count\":{\"prefix\":\"" + prefix + "\"}}",
            new Need(Action.READ, KeyRange.prefix(Key.of(prefix))));
      }
      case 0 -> new Part("{\"get\":{\"key\":\"" + key + "\"}}", new Need(Action.READ, single(key)));
      case 1 -> {
        String prefix = prefix();
        yield new Part(
            "{\"scan\":{\"prefix\":\"" + prefix + "\"}}",
            new Need(Action.READ, KeyRange.prefix(Key.of(prefix))));
      }
      default -> write();
    };
  }

  private Part write() {
    String key = key();
    String json =
        random.nextInt(3) == 0
            ? "{\"delete\":{\"key\":\"%s\"}}".formatted(key)
            : "{\"put\":{\"key\":\"%s\",\"value\":\"v%s\"}}"
                .formatted(key, Integer.toString(random.nextInt(100)));
    return new Part(json, new Need(Action.WRITE, single(key)));
  }

  private static KeyRange single(String key) {
    return KeyRange.single(Key.of(key));
  }

  private static Draft get(String path) {
    return get(path, JSON, List.of());
  }

  /** A request without needs, whose JSON is written with single quotes. */
  static Draft post(String path, String json) {
    return post(path, json.replace('\'', '"'), List.of());
  }

  private static Draft get(String path, String accept, List<Need> needs) {
    return new Draft("GET", path, "", accept, needs);
  }

  private static Draft post(String path, String body, List<Need> needs) {
    return new Draft("POST", path, body, JSON, needs);
  }

  private static List<Need> needs(List<Part> parts) {
    return parts.stream().flatMap(part -> part.needs().stream()).toList();
  }

  private static String list(List<Part> parts) {
    return parts.stream().map(Part::text).collect(Collectors.joining(",", "[", "]"));
  }
}
