package io.varve.faults.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.client.EntryReader;
import io.varve.client.VarveClient;
import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.function.Executable;

/**
 * The large commits of a lap. Each replaces the same keys, and is large enough to become a run and
 * to travel to the followers in several parts.
 */
record LargeCommits(VarveClient client, long lap) {
  private static final int COMMITS = 4;
  private static final String PREFIX = "data/soak/large/";
  private static final String PADDING = "x".repeat(500);
  private static final List<String> KEYS =
      IntStream.range(0, 2_500).mapToObj(i -> PREFIX + i).sorted().toList();

  /** Runs {@code fault} among the commits, each of which must take effect whole and only once. */
  void runAround(Executable fault) throws Throwable {
    List<Long> revisions = new ArrayList<>(List.of(commit(0)));
    try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
      List<Future<Long>> later =
          IntStream.range(1, COMMITS).mapToObj(i -> thread.submit(() -> commit(i))).toList();
      revisions.add(later.getFirst().get());
      fault.execute();
      for (Future<Long> commit : later.subList(1, later.size())) {
        revisions.add(commit.get());
      }
    }
    for (int i = 0; i < COMMITS; i++) {
      // The last moment before the next commit, so that a repeated or partial commit shows.
      EntryReader reader = i + 1 < COMMITS ? client.at(revisions.get(i + 1) - 1) : client;
      assertShows(reader, i, revisions.get(i));
    }
  }

  private long commit(int number) {
    return client
        .batch(KEYS.stream().map(key -> VarveOperation.put(key, value(key, number))).toList())
        .revision();
  }

  private String value(String key, int number) {
    return lap + " " + number + " " + key + PADDING;
  }

  private void assertShows(EntryReader reader, int number, long revision) {
    assertThat(reader.scan(VarveScan.prefix(PREFIX)))
        .as("large commit at revision %s", revision)
        .map(entry -> entry.revision() + " " + entry.text())
        .isEqualTo(KEYS.stream().map(key -> revision + " " + value(key, number)).toList());
  }
}
