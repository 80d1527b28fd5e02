package io.varve.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.Value;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PendingCommitsTest {
  private final PendingCommits pending = new PendingCommits();
  private final List<Integer> awaited = new ArrayList<>();

  @Test
  void add_largeCommits_awaitsTheOldestByBytes() {
    Value third = Value.wrap(new byte[(int) (PendingCommits.MAX_HEAP_BYTES / 3)], null);

    add(5, WriteSet.of(List.of(new Write(Key.of("k"), third))));

    assertThat(awaited).containsExactly(1, 2, 3);
    pending.awaitAll();
    assertThat(awaited).containsExactly(1, 2, 3, 4, 5);
  }

  @Test
  void add_smallCommits_awaitsTheOldestByCount() {
    add(PendingCommits.MAX_COMMITS + 1, WriteSet.NONE);

    assertThat(awaited).containsExactly(1);
  }

  private void add(int commits, WriteSet changes) {
    for (int i = 1; i <= commits; i++) {
      int revision = i;
      pending.add(
          changes,
          () -> {
            awaited.add(revision);
            return new Revision(revision);
          });
    }
  }
}
