package io.varve.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Checks the commits of {@link LockProgram}s, in the order of the store. */
final class LockHistory {
  private final Map<String, VarveValue> leases = new HashMap<>();
  private final Set<String> writers = new HashSet<>();
  private String holder = "";

  /** The revisions at which the holder wrote its key; a repeated request writes it twice. */
  private final Set<Long> tokens = new HashSet<>();

  private long highestToken;
  private int acquisitions;
  private int takeovers;
  private int accepted;
  private int refused;

  void add(WatchEvent.Commit commit) {
    for (WatchEvent.Change change : commit.changes()) {
      String key = change.key().text();
      if (key.contains("/_leases/")) {
        change.value().ifPresentOrElse(value -> leases.put(key, value), () -> leases.remove(key));
      }
    }
    for (WatchEvent.Change change : commit.changes()) {
      String key = change.key().text();
      String value = change.value().map(VarveValue::text).orElse("");
      if (key.endsWith("/_holder")) {
        holderChanged(value, commit);
      } else if (key.startsWith(LockProgram.ACCEPTED)) {
        written(value);
      } else if (key.startsWith(LockProgram.REFUSED)) {
        assertThat(tokens).as("the holder is never refused").doesNotContain(token(value));
        refused++;
      }
    }
  }

  private void holderChanged(String next, WatchEvent.Commit commit) {
    if (!next.equals(holder)) {
      tokens.clear();
      if (!next.isEmpty()) {
        assertThat(isAlive(holder, commit.time()))
            .as("at revision %s, the previous holder still has a lease", commit.revision())
            .isFalse();
        acquisitions++;
        takeovers += holder.isEmpty() ? 0 : 1;
      }
    }
    tokens.add(commit.revision());
    holder = next;
  }

  private boolean isAlive(String contender, Instant time) {
    return leases.values().stream()
        .anyMatch(
            lease ->
                lease.text().equals(contender) && lease.expiresAt().orElseThrow().isAfter(time));
  }

  private void written(String stamp) {
    String pid = stamp.substring(stamp.indexOf(' '));
    assertThat(holder).as("the holder at the write of %s", stamp).endsWith(pid);
    assertThat(token(stamp)).isIn(tokens).isGreaterThanOrEqualTo(highestToken);
    highestToken = token(stamp);
    writers.add(pid);
    accepted++;
  }

  static long token(String stamp) {
    return Long.parseLong(stamp.substring(0, stamp.indexOf(' ')));
  }

  int takeovers() {
    return takeovers;
  }

  int refused() {
    return refused;
  }

  @Override
  public String toString() {
    return "%s acquisitions by %s processes, %s after an expiry; %s writes accepted, %s refused"
        .formatted(acquisitions, writers.size(), takeovers, accepted, refused);
  }
}
