package io.varve.web.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.VarveApplication;
import io.varve.testing.TestSize;
import io.varve.web.Api;
import io.varve.web.Api.Response;
import io.varve.web.TokenFixture;
import io.varve.web.auth.AccessRequests.Draft;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Tests that no response depends on data that its caller may not read. A team sends the same random
 * requests to two servers, on which its neighbor does different things. The servers are kept at the
 * same revision, so their responses may differ only in times and ids.
 *
 * <p>The team asks about no commit from before a prune, because the moment at which a server
 * forgets such a commit depends on how much all callers write.
 */
final class AccessPropertyOfTwinsIT {
  private static final int ROUNDS = TestSize.of("varve.access.rounds", 40, 200);
  private static final int REQUESTS = 15;
  private static final String TEAM = "team";
  private static final String NEIGHBOR = "neighbor";

  /** The team writes the first prefix, and only reads the second. */
  private static final List<String> READABLE = List.of("b/", "cb/");

  private static final List<String> HIDDEN = List.of("a", "ab/", "ca", "cc");

  @TempDir private Path directory;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, TestSize.of("varve.access.seeds", 1, 6));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("seeded")
  void response_isTheSame_whateverTheNeighborHasStored(long seed) {
    Random random = new Random(seed);
    AccessRequests requests = new AccessRequests(random);
    Set<Integer> statuses = new TreeSet<>();
    try (Twin one = new Twin(directory.resolve("one"), random.nextLong());
        Twin two = new Twin(directory.resolve("two"), random.nextLong())) {
      for (int round = 1; round <= ROUNDS; round++) {
        String shared = pick(random, READABLE) + pick(random, List.of("a", "c"));
        boolean isShared = random.nextBoolean();
        for (Twin twin : List.of(one, two)) {
          if (isShared) {
            twin.changeTogether(shared, round);
          }
          twin.changeHiddenData();
        }
        align(one, two);
        if (round % 10 == 0) {
          one.forget(round / 10);
          two.forget(round / 10);
          align(one, two);
        }
        for (int i = 0; i < REQUESTS; i++) {
          Draft draft =
              i % 3 == 0 ? requests.next() : requests.beyondKeys(one.prunedTo, one.revision);
          if (i % 3 == 0 && draft.path().startsWith("/v1/revisions/")) {
            continue; // one of the first commits
          }
          Response first = one.send(TEAM, draft);
          assertThat(two.describe(two.send(TEAM, draft)))
              .as("round %s: %s", round, draft)
              .isEqualTo(one.describe(first));
          statuses.add(first.status());
        }
      }
    }
    assertThat(statuses).contains(200, 403, 404, 410).doesNotContain(400, 500);
  }

  private static void align(Twin one, Twin two) {
    while (one.readRevision() != two.readRevision()) {
      (one.revision < two.revision ? one : two).post("/v1/batch", batch(put("a", 0)));
    }
  }

  private static String pick(Random random, List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static String put(String key, int value) {
    return "{'put':{'key':'%s','value':'v%s'}}".formatted(key, value);
  }

  private static String batch(String operation) {
    return "{'operations':[" + operation + "]}";
  }

  /** A server, with the random choices of its neighbor. */
  private static final class Twin implements AutoCloseable {
    private final ConfigurableApplicationContext server;
    private final Api api;
    private final Random random;
    private long revision;
    private long prunedTo;

    Twin(Path data, long seed) {
      String tokens = "--varve.security.tokens.";
      server =
          SpringApplication.run(
              VarveApplication.class,
              "--varve.data-dir=" + data,
              "--server.port=0",
              // A scheduled job would run in one server earlier than in the other.
              "--varve.flush.interval=1d",
              "--varve.prune.interval=1d",
              "--varve.security.mode=token",
              tokens + "team.sha256=" + TokenFixture.sha256(TEAM),
              tokens + "team.roles=writer",
              tokens + "team.prefixes=" + String.join(",", READABLE),
              tokens + "team.write-prefixes=" + READABLE.getFirst(),
              tokens + "neighbor.sha256=" + TokenFixture.sha256(NEIGHBOR),
              tokens + "neighbor.roles=writer,admin");
      api =
          new Api(server.getEnvironment().getRequiredProperty("local.server.port", Integer.class));
      random = new Random(seed);
    }

    Response send(String token, Draft draft) {
      List<String> headers = new ArrayList<>(List.of("Authorization", "Bearer " + token));
      if (!draft.contentType().isEmpty()) {
        headers.addAll(List.of(draft.isRead() ? "Accept" : "Content-Type", draft.contentType()));
      }
      return api.send(draft.method(), draft.path(), draft.body(), headers.toArray(String[]::new));
    }

    void post(String path, String json) {
      Response response = send(NEIGHBOR, AccessRequests.post(path, json));
      assertThat(response.status()).as(response.body()).isBetween(200, 204);
    }

    long readRevision() {
      revision = api.get("/v1/limits", "Authorization", "Bearer " + NEIGHBOR).revision();
      return revision;
    }

    /** Writes a key that the team reads, and reports on it, together with random hidden data. */
    void changeTogether(String key, int value) {
      String hidden = pick(random, HIDDEN);
      String other =
          pick(
              random,
              List.of(
                  "",
                  "," + put(hidden, value),
                  ",{'enqueue':{'queue':'%s','value':'v'}}".formatted(hidden)));
      post("/v1/txn", "{'success':[" + put(key, value) + other + "]}");
      post(
          "/v1/reports",
          "{'instance':'both','prefixes':['b/','%s'],'state':'RESTART','revision':0,'reason':'%1$s'}"
              .formatted(hidden));
    }

    void changeHiddenData() {
      String name = pick(random, HIDDEN);
      switch (random.nextInt(8)) {
        case 0 -> post("/v1/batch", batch("{'deleteRange':{'prefix':'%s'}}".formatted(name)));
        case 1 -> post("/v1/queues/add", "{'queue':'%s','value':'v'}".formatted(name));
        case 2 -> post("/v1/queues/claim", "{'queue':'%s','lease':'PT1H'}".formatted(name));
        case 3 -> post("/v1/locks/acquire", "{'lock':'%s','lease':'PT1H'}".formatted(name));
        case 4 -> post("/v1/tags", "{'name':'t','prefix':'%s','move':true}".formatted(name));
        default -> post("/v1/batch", batch(put(name + pick(random, List.of("", "a", "c")), 1)));
      }
    }

    /** Moves the commits out of the heap, and from the second time on prunes their history. */
    void forget(int time) {
      post("/v1/admin/flush", "");
      if (time % 2 == 0) {
        post("/v1/admin/prune", "{'keepVersions':1,'keepAge':'PT0S'}");
        prunedTo = readRevision();
        post("/v1/batch", batch(put("a", 0)));
      }
    }

    /** Returns the status, the names of the headers and the body, without times and ids. */
    String describe(Response response) {
      return (response.status() + " " + response.headers().map().keySet() + " " + response.body())
          .replace(response.storeId(), "STORE")
          .replaceAll("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z", "TIME")
          .replaceAll("Bulk load \\p{XDigit}{8}", "Bulk load RANDOM")
          .replaceAll(
              "\"(ageMs|waitedMs|complete|nextPageToken|durationMs|\\w*[oO]psPerSecond|finalChunk)\":[^,}]+",
              "$1");
    }

    @Override
    public void close() {
      server.close();
    }
  }
}
