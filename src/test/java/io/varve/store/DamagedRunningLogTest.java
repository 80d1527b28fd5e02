package io.varve.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.varve.log.Write;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.Value;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.status.StoreState;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.StoreCommits;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.prune.PruneResult;
import io.varve.mvcc.read.CommitReader;
import io.varve.mvcc.read.Snapshot;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Flushed records of the log are damaged while the store is open: only their replay fails. */
final class DamagedRunningLogTest {
  private static final int KEYS = 40;

  @TempDir private Path directory;
  private volatile Instant now = Instant.parse("2026-01-01T00:00:00Z");

  @ParameterizedTest
  @EnumSource(names = {"FLIPPED_BIT", "TRUNCATED", "DELETED"})
  void damagedSegment_losesNoCommit_andDoesNotStopPrune(FileDamage.Kind kind) {
    try (StoreFixture swept = new StoreFixture(directory, () -> now, List.of())) {
      MvccStore store = swept.start();
      writeEachKeyTwice(store);
      Map.Entry<String, byte[]> second =
          swept.read().entrySet().stream()
              .filter(file -> file.getKey().matches("log/.*/0+2-.*"))
              .findAny()
              .orElseThrow();
      FileDamage damage = new FileDamage(second.getKey(), kind, 6_000);
      swept.write(damage.file(), damage.applyTo(second.getValue()));

      assertOnlyTheWatchFails(store, damage);
      now = now.plus(Duration.ofDays(2));
      PruneResult pruned = store.prune(PruneRequest.scheduled(Duration.ofMinutes(1)));

      assertThat(pruned.versions()).isEqualTo(KEYS);
      assertThat(pruned.complete()).isTrue();
      assertThat(swept.warnings).singleElement().asString().contains(damage.fileName());
      assertThat(store.integrity().damage()).as("the store itself is valid").isNull();
      writeEachKeyTwice(store); // in files that the trim has given back
      assertThat(swept.start().state()).isEqualTo(StoreState.OPEN);
      assertThat(swept.read()).doesNotContainKey(damage.file());
    }
  }

  private static void writeEachKeyTwice(MvccStore store) {
    for (int i = 0; i < 2 * KEYS; i++) {
      StoreCommits.commit(store, new Write(Key.of("key-" + i / 2), Value.of("x".repeat(500))));
    }
    store.flush();
  }

  private static void assertOnlyTheWatchFails(MvccStore store, FileDamage damage) {
    CommitReader commits = store.commitReader();
    try (CommitReader.Reader watch = commits.after(Revision.ZERO)) {
      StoreException gap = catchThrowableOfType(StoreException.class, () -> watch.next(1 << 30));
      assertThat(gap.code()).isEqualTo(ErrorCode.REVISION_PRUNED);
      assertThat(gap.detail()).contains(damage.fileName());
      assertThat(gap.context()).containsEntry("oldestRevision", commits.base() + 1);
    }
    try (CommitReader.Reader watch = commits.after(new Revision(commits.base()));
        Snapshot snapshot = store.snapshot()) {
      assertThat(watch.next(1 << 30).upTo()).isEqualTo(2 * KEYS);
      assertThat(
              store
                  .commitReader()
                  .commit(new Revision(commits.base() + 1), KeyRanges.ALL, 1)
                  .writes())
          .hasSize(1);
      assertThat(snapshot.changes(KeyRange.ALL, new Revision(1), ScanOptions.first(99)).changes())
          .hasSize(KEYS);
    }
  }
}
