package io.varve.web.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.security.HashedToken;
import io.varve.security.TokenAuthenticator;
import io.varve.security.access.Action;
import io.varve.security.access.Grant;
import io.varve.security.access.Principal;
import io.varve.security.access.Role;
import io.varve.testing.TestSize;
import io.varve.web.Api;
import io.varve.web.Api.Response;
import io.varve.web.EmptyStore;
import io.varve.web.TokenFixture;
import io.varve.web.VarveServer;
import io.varve.web.auth.AccessRequests.Draft;
import io.varve.web.auth.AccessRequests.Need;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfiguration;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Tests random requests against random grants. A request is allowed exactly when each of its
 * operations is granted. A refused request changes nothing and reveals no data. {@link
 * AccessPropertyOfTwinsIT} compares whole responses.
 */
@VarveServer
@ContextConfiguration(initializers = {EmptyStore.class, TokenFixture.TokensNeeded.class})
@DirtiesContext // its tokens are not those of the others
final class AccessPropertyIT {
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final int CALLERS = TestSize.of("varve.access.callers", 8, 25);
  private static final int REQUESTS = 30;
  private static final String OWNER = "everything";
  private static final String CALLER = "some-things";
  private static final String OTHER = "same-things";
  private static final Key FIRST_KEY = Key.copyOf(new byte[] {0});

  private final Api api;
  private final TokenAuthenticator tokens;
  private List<Grant> grants = List.of();

  AccessPropertyIT(@LocalServerPort int port, @Autowired TokenAuthenticator tokens) {
    api = new Api(port);
    this.tokens = tokens;
  }

  private void grant(List<Grant> given) {
    grants = given;
    tokens.replace(
        List.of(
            token(OWNER, Arrays.stream(Role.values()).map(Grant::everywhere).toList()),
            token(CALLER, given),
            token(OTHER, given)));
  }

  private static HashedToken token(String name, List<Grant> given) {
    byte[] hash = HexFormat.of().parseHex(TokenFixture.sha256(name));
    return new HashedToken(hash, new Principal("token:" + name, name, given), null);
  }

  @BeforeEach
  void everybodyMayDoEverything() {
    grant(Arrays.stream(Role.values()).map(Grant::everywhere).toList());
  }

  private Response send(String token, Draft draft) {
    List<String> headers = new ArrayList<>(List.of("Authorization", "Bearer " + token));
    if (!draft.contentType().isEmpty()) {
      headers.addAll(List.of(draft.isRead() ? "Accept" : "Content-Type", draft.contentType()));
    }
    return api.send(draft.method(), draft.path(), draft.body(), headers.toArray(String[]::new));
  }

  private Response get(String token, String path) {
    return api.get(path, "Authorization", "Bearer " + token);
  }

  private Response post(String token, String path, String json, String... headers) {
    List<String> all =
        new ArrayList<>(
            List.of("Authorization", "Bearer " + token, "Content-Type", "application/json"));
    all.addAll(List.of(headers));
    return api.send("POST", path, json, all.toArray(String[]::new));
  }

  // The grants once more, key by key, as simple as can be.

  private boolean mayAll(List<Need> needs) {
    return needs.stream().allMatch(this::may);
  }

  private boolean may(Need need) {
    List<KeyRange> granted =
        grants.stream()
            .filter(grant -> includes(grant.role(), need.action()))
            .flatMap(grant -> grant.ranges().stream())
            .toList();
    KeyRange range = need.range();
    if (range == null || range.isEmpty()) {
      return !granted.isEmpty();
    }
    // What is not granted begins where the range does, or where something granted ends.
    List<Key> points = new ArrayList<>();
    points.add(range.start() == null ? FIRST_KEY : range.start());
    granted.stream().map(KeyRange::end).filter(end -> end != null).forEach(points::add);
    if (need.isSome()) {
      granted.forEach(each -> points.add(each.start() == null ? FIRST_KEY : each.start()));
      return points.stream()
          .filter(range::contains)
          .anyMatch(point -> granted.stream().anyMatch(each -> each.contains(point)));
    }
    boolean isOpen = range.end() == null;
    return points.stream()
            .filter(range::contains)
            .allMatch(point -> granted.stream().anyMatch(each -> each.contains(point)))
        && (!isOpen || granted.stream().anyMatch(each -> each.end() == null));
  }

  private static boolean includes(Role role, Action action) {
    return switch (role) {
      case READER -> action == Action.READ;
      case WRITER -> action == Action.READ || action == Action.WRITE;
      case OPERATOR -> action == Action.OPERATE || action == Action.OBSERVE;
      case ADMIN -> action != Action.READ && action != Action.WRITE;
      case METRICS -> action == Action.OBSERVE;
    };
  }

  private boolean mayUse(Action action, String key) {
    return may(new Need(action, KeyRange.single(Key.of(key))));
  }

  private static List<Grant> randomGrants(Random random, AccessRequests requests) {
    List<Grant> given = new ArrayList<>();
    for (int i = random.nextInt(4); i >= 0; i--) {
      Role role = List.of(Role.values()).get(random.nextInt(Role.values().length));
      if (!role.appliesToKeys() || random.nextInt(8) == 0) {
        given.add(Grant.everywhere(role));
      } else {
        List<Key> prefixes = new ArrayList<>();
        for (int j = random.nextInt(3); j >= 0; j--) {
          prefixes.add(Key.of(requests.prefix()));
        }
        given.add(Grant.below(role, prefixes));
      }
    }
    return given;
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, TestSize.of("varve.access.seeds", 1, 6));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("seeded")
  void request_isLetThroughExactlyWhenEachOperationIsGranted(long seed) {
    Random random = new Random(seed);
    AccessRequests requests = new AccessRequests(random);
    int refused = 0;
    int allowed = 0;
    for (int i = 0; i < CALLERS; i++) {
      grant(randomGrants(random, requests));
      for (int j = 0; j < REQUESTS; j++) {
        if (j % 10 == 0) {
          flip(AccessRequests.keys(), random);
        }
        if (check(requests.next())) {
          allowed++;
        } else {
          refused++;
        }
      }
      checkTransaction(random, requests);
    }
    assertThat(allowed).as("allowed").isGreaterThan(CALLERS * REQUESTS / 10);
    assertThat(refused).as("refused").isGreaterThan(CALLERS * REQUESTS / 10);
  }

  /** Sends a request and looks at everything that came of it; whether it was let through. */
  private boolean check(Draft draft) {
    String what = draft + " with " + grants;
    Map<String, String> before = state();
    Response response = send(CALLER, draft);
    Map<String, String> after = state();
    boolean isAllowed = mayAll(draft.needs());
    assertThat(!isRefused(response)).as(what + ": " + response.body()).isEqualTo(isAllowed);
    if (isAllowed) {
      assertThat(response.status()).as(what + ": " + response.body()).isIn(200, 201, 404, 410);
      assertThat(others(after)).as(what).isEqualTo(others(before));
      assertTellsOnlyWhatIsReadable(what, response);
    } else {
      assertThat(after).as(what).isEqualTo(before);
    }
    if (!isAllowed || draft.isRead()) {
      assertNothingShowsThrough(what, draft, isAllowed);
    }
    return isAllowed;
  }

  /** Whatever the keys hold that the caller may not read, he is told the same. */
  private void assertNothingShowsThrough(String what, Draft draft, boolean isAllowed) {
    List<String> hidden =
        AccessRequests.keys().stream()
            .filter(key -> !isAllowed || !mayUse(Action.READ, key))
            .toList();
    if (hidden.isEmpty() || draft.path().startsWith("/v1/status")) {
      return;
    }
    Response before = send(CALLER, draft);
    flip(hidden, null);
    Response after = send(CALLER, draft);
    assertThat(withoutRevision(after)).as(what).isEqualTo(withoutRevision(before));
    assertThat(after.status()).as(what).isEqualTo(before.status());
    assertThat(after.headers().map().keySet()).as(what).isEqualTo(before.headers().map().keySet());
  }

  /** That of the whole store is no secret: the headers of every response tell it. */
  private static String withoutRevision(Response response) {
    if (response.header("Content-Type").startsWith("application/x-ndjson")
        || !response.body().startsWith("{")) {
      return response.body();
    }
    ObjectNode json = (ObjectNode) response.json();
    if (json.has("entries")
        || json.has("keys")
        || json.path("code").asString("").equals("KEY_NOT_FOUND")) {
      json.remove("revision");
    }
    if (json.has("differences")) {
      json.remove("to");
    }
    // The bounds of a timeline depend on the clock.
    json.path("buckets").forEach(bucket -> ((ObjectNode) bucket).remove(List.of("from", "to")));
    // "Key a is not there at revision 7."
    return json.toString().replaceAll(" revision [0-9]+", "");
  }

  private static boolean isRefused(Response response) {
    return response.status() == 403
        || (response.status() == 200
            && response.body().contains("\"code\":\"FORBIDDEN\"")); // at a line of a bulk load
  }

  private Map<String, String> others(Map<String, String> entries) {
    Map<String, String> others = new TreeMap<>(entries);
    others.keySet().removeIf(key -> mayUse(Action.WRITE, key));
    return others;
  }

  private void assertTellsOnlyWhatIsReadable(String what, Response response) {
    for (String line : response.body().split("\n", -1)) {
      if (line.startsWith("{")) {
        JsonNode json = JSON.readTree(line);
        json.findValues("key")
            .forEach(
                key ->
                    assertThat(mayUse(Action.READ, key.asString()))
                        .as(what + ": " + line)
                        .isTrue());
      }
    }
  }

  /** All entries, each with its revision. */
  private Map<String, String> state() {
    Map<String, String> state = new TreeMap<>();
    get(OWNER, "/v1/entries?limit=1000")
        .json()
        .get("entries")
        .forEach(entry -> state.put(entry.get("key").asString(), entry.toString()));
    return state;
  }

  /** Deletes the keys that are there and writes those that are not; or each at random. */
  private void flip(List<String> keys, @Nullable Random random) {
    Map<String, String> state = state();
    String operations =
        keys.stream()
            .map(
                key ->
                    (random == null ? state.containsKey(key) : random.nextBoolean())
                        ? "{\"delete\":{\"key\":\"" + key + "\"}}"
                        : "{\"put\":{\"key\":\"" + key + "\",\"value\":\"v1\"}}")
            .collect(Collectors.joining(",", "{\"operations\":[", "]}"));
    assertThat(post(OWNER, "/v1/batch", operations).status()).isEqualTo(200);
  }

  /** The same within a transaction, whose commit brings what was allowed and nothing else. */
  private void checkTransaction(Random random, AccessRequests requests) {
    Response begun =
        post(CALLER, "/v1/transactions", "{\"isolation\":\"SNAPSHOT\",\"timeout\":\"PT2M\"}");
    boolean mayRead = may(new Need(Action.READ, null));
    assertThat(begun.status()).isEqualTo(mayRead ? 201 : 403);
    if (!mayRead) {
      return;
    }
    String path = "/v1/transactions/" + begun.json().get("id").asString();
    Map<String, String> before = state();
    for (int i = 0; i < 8; i++) {
      Draft draft = requests.inTransaction(path);
      String what = draft + " with " + grants;
      Response response = send(CALLER, draft);
      boolean isAllowed = mayAll(draft.needs());
      assertThat(response.status() != 403).as(what + ": " + response.body()).isEqualTo(isAllowed);
      if (isAllowed) {
        assertTellsOnlyWhatIsReadable(what, response);
      }
      assertThat(state()).as(what).isEqualTo(before);
    }
    assertThat(get(OTHER, path).status()).isEqualTo(404);
    assertThat(post(OTHER, path + "/commit", "").status()).isEqualTo(404);
    if (random.nextBoolean()) {
      assertGrantIsNeededToCommit(path);
    }
    assertThat(post(CALLER, path + "/commit", "").status()).isEqualTo(200);
    assertThat(others(state())).isEqualTo(others(before));
    assertThat(get(OTHER, path).status()).isEqualTo(404);
  }

  /** A grant that is taken away after the write. */
  private void assertGrantIsNeededToCommit(String path) {
    List<String> writable =
        AccessRequests.keys().stream().filter(key -> mayUse(Action.WRITE, key)).toList();
    if (writable.isEmpty()) {
      return;
    }
    Draft put = new Draft("PUT", path + "/kv/" + writable.getFirst(), "v", "text/plain", List.of());
    assertThat(send(CALLER, put).status()).isEqualTo(202);
    Map<String, String> before = state();
    List<Grant> had = grants;
    grant(List.of(Grant.everywhere(Role.READER)));
    assertThat(post(CALLER, path + "/commit", "").status()).isEqualTo(403);
    assertThat(state()).isEqualTo(before);
    grant(had);
  }

  @Test
  void pageToken_isBoundToItsCaller() {
    flip(AccessRequests.keys(), new Random(1));
    String token =
        get(CALLER, "/v1/entries?prefix=a&limit=1").json().get("nextPageToken").asString();
    String page = "/v1/entries?pageToken=" + token;
    assertThat(get(CALLER, page).status()).isEqualTo(200);
    assertThat(get(OTHER, page).json().get("code").asString()).isEqualTo("INVALID_PAGE_TOKEN");
    assertThat(get(OWNER, page).json().get("code").asString()).isEqualTo("INVALID_PAGE_TOKEN");
    grant(List.of(Grant.below(Role.READER, List.of(Key.of("b")))));
    assertThat(get(CALLER, page).status()).as("the grant is gone").isEqualTo(403);
  }

  @Test
  void idempotencyKey_isScopedToItsCaller() {
    String add = "{\"success\":[{\"add\":{\"key\":\"counter\",\"delta\":1}}]}";
    assertThat(post(CALLER, "/v1/txn", add, "Idempotency-Key", "k").body()).contains("\"value\":1");
    Response again = post(CALLER, "/v1/txn", add, "Idempotency-Key", "k");
    assertThat(again.header("Idempotency-Replayed")).isEqualTo("true");
    assertThat(again.body()).contains("\"value\":1");
    Response others = post(OTHER, "/v1/txn", add, "Idempotency-Key", "k");
    assertThat(others.header("Idempotency-Replayed")).isEmpty();
    assertThat(others.body()).contains("\"value\":2");
    grant(List.of(Grant.everywhere(Role.READER)));
    assertThat(post(CALLER, "/v1/txn", add, "Idempotency-Key", "k").status())
        .as("a kept response needs the grant too")
        .isEqualTo(403);
  }
}
