package io.varve.faults.histories;

import io.varve.faults.cluster.Api;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * Rewrites a range in commits that are packed, and take several Raft entries. Each commit deletes
 * other keys and gives other keys an expiry. Every read of the range must show exactly one of these
 * commits. Thread-safe.
 */
final class LargeCommits {
  private static final String PREFIX = "large/";
  private static final int KEYS = 3_000;
  private static final String FILLER = ":" + "x".repeat(1_000);

  private final ClusterWorkload work;
  private final AtomicLong begun = new AtomicLong();
  private final AtomicLong acknowledgedRevision = new AtomicLong();

  LargeCommits(ClusterWorkload work) {
    this.work = work;
  }

  /** Attempts the next commit, and returns whether it was acknowledged. */
  boolean write(Api node) {
    long number = begun.incrementAndGet();
    StringJoiner operations = new StringJoiner(",", "{\"success\":[", "]}");
    for (int slot = 0; slot < KEYS; slot++) {
      operations.add(
          isDeleted(number, slot)
              ? Api.deleteJson(key(slot))
              : Api.putJson(key(slot), number + FILLER, expires(number, slot)));
    }
    long revision =
        node.tryPost("/v1/txn", operations.toString())
            .map(response -> response.required("revision").asLong())
            .orElse(0L);
    acknowledgedRevision.accumulateAndGet(revision, Math::max);
    return revision > 0;
  }

  /** Checks the range at a node, if it responds. Only a local read may miss the last commit. */
  void read(Api node, boolean isLocal) {
    long minRevision = isLocal ? 0 : acknowledgedRevision.get();
    node.tryScan("prefix=" + PREFIX + (isLocal ? "&consistency=local" : ""))
        .map(scan -> scan.lines().map(Api::parse).filter(line -> line.has("key")).toList())
        .ifPresent(entries -> check(entries, minRevision));
  }

  private void check(List<JsonNode> entries, long minRevision) {
    long revision = entries.isEmpty() ? 0 : entries.getFirst().required("revision").asLong();
    if (revision < minRevision) {
      work.wrong("A read lacks the large commit of revision " + minRevision + ".");
    }
    if (entries.isEmpty()) {
      return;
    }
    long number = Long.parseLong(entries.getFirst().required("value").asString().split(":", 2)[0]);
    List<Row> whole =
        IntStream.range(0, KEYS)
            .filter(slot -> !isDeleted(number, slot))
            .mapToObj(slot -> new Row(key(slot), number + FILLER, revision, expires(number, slot)))
            .toList();
    if (!entries.stream().map(Row::of).toList().equals(whole)) {
      work.wrong("The large commit of revision " + revision + " is not whole.");
    }
  }

  private record Row(String key, String value, long revision, boolean expires) {
    static Row of(JsonNode entry) {
      return new Row(
          entry.required("key").asString(),
          entry.required("value").asString(),
          entry.required("revision").asLong(),
          entry.has("expiresAt"));
    }
  }

  private static String key(int slot) {
    return PREFIX + (KEYS + slot);
  }

  private static boolean isDeleted(long number, int slot) {
    return (number + slot) % 7 == 0;
  }

  private static boolean expires(long number, int slot) {
    return (number + slot) % 5 == 0;
  }
}
