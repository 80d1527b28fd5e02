package io.varve.mvcc.gc;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.codec.VersionValueCodec;
import io.varve.model.Key;
import io.varve.model.Value;
import io.varve.mvcc.ManualClock;
import io.varve.mvcc.read.SnapshotRegistry;
import io.varve.mvcc.schema.ExpiryTable;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.ColumnFamily;
import io.varve.storage.CountingStorage;
import io.varve.storage.InMemoryStorageService;
import io.varve.storage.SstIngestion;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests for {@link PruneStep}: what it reads, and how. */
final class PruneStepTest {
  private static final Key KEY = Key.of("k");
  private static final Key NEXT = Key.of("l");
  private static final int VALUE_BYTES = 100_000;
  private static final int VERSIONS = 50;

  private final CountingStorage storage = new CountingStorage(InMemoryStorageService.create());
  private final PruneStep step =
      new PruneStep(
          storage,
          new GcSafePoint(new StoreMeta(storage), new SnapshotRegistry((_, _) -> false)),
          new ExpiryTable(storage, new ManualClock(0)),
          new GarbageCompactor(storage, () -> 0),
          Long.MAX_VALUE,
          _ -> false);

  /** An open cursor keeps the files that compactions replace, which can fill a small disk. */
  @Test
  void longHistory_isNotReadThroughOneCursor() {
    try (SstIngestion files = storage.ingest(ColumnFamily.VERSIONS)) {
      for (Key key : List.of(KEY, NEXT)) {
        for (long revision = VERSIONS; revision > 0; revision--) {
          files.put(
              VersionedKeyCodec.encode(key, revision),
              VersionValueCodec.encode(Value.of("v".repeat(VALUE_BYTES))));
        }
      }
      files.commit();
    }

    PruneStep.Rule rule = new PruneStep.Rule(1, VERSIONS, VERSIONS, 0, true);
    PruneStep.Result result = step.run(List.of(KEY, NEXT), rule);

    assertThat(result.versions()).as("each is found once").isEqualTo(2 * (VERSIONS - 1));
    assertThat(storage.mostBytes).isLessThan(PruneStep.MAX_CURSOR_BYTES + 2 * VALUE_BYTES);
  }
}
