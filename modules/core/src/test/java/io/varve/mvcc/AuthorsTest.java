package io.varve.mvcc;

import static io.varve.log.codec.TestCommits.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.WriteSet;
import io.varve.log.file.MemoryLogs;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.StoreFailure;
import io.varve.model.StoreId;
import io.varve.model.api.Durability;
import io.varve.model.api.ErrorCode;
import io.varve.model.history.Attribution;
import io.varve.model.history.HistoryEntry;
import io.varve.mvcc.read.Snapshot;
import io.varve.mvcc.schema.AuthorTable;
import io.varve.mvcc.table.Sweep;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Authors and messages in a store. The bytes are on disk: never change an expected value. */
final class AuthorsTest extends CrashFixture {
  private static final Attribution AL = new Attribution("al", null);
  private static final Attribution AL_X = new Attribution("al", "x");
  private static final byte[] PREFIX = "author/".getBytes(StandardCharsets.US_ASCII);

  private final MemoryLogs logs = new MemoryLogs(1);

  @Override
  RestartableStorage newLives() {
    return new RestartableRocksDb(directory);
  }

  @BeforeEach
  void open() {
    MvccSettings settings = MvccStoreContract.settings(directory, Durability.SYNC_ON_COMMIT, logs);
    var _ =
        openOver(
            lives.open(),
            engine ->
                MvccStoreFactory.open(
                    engine, settings, new ManualClock(1_000), StoreId.of(1), MvccListener.NONE));
  }

  private long commit(@Nullable Attribution attribution) {
    return StoreCommits.commit(store(), attribution, WriteSet.of(List.of(put("a", "1"))));
  }

  private AuthorTable table() {
    return new AuthorTable(storage());
  }

  private static byte[] key(long revision) {
    return ByteBuffer.allocate(PREFIX.length + Long.BYTES).put(PREFIX).putLong(revision).array();
  }

  private boolean hasRows() {
    return storage().first(ColumnFamily.META, key(0), key(Long.MAX_VALUE)) != null;
  }

  private List<HistoryEntry> history() {
    try (Snapshot newest = store().snapshot()) {
      return newest.historyBefore(Revision.MAX_VALUE, Key.of("a"), 10_000, Long.MAX_VALUE);
    }
  }

  @Test
  void commitWithoutAttribution_addsNoRow() {
    commit(null);
    store().flush();

    assertThat(hasRows()).isFalse();
  }

  @Test
  void flush_storesEachAuthorAndMessageOnce() {
    for (int revision = 1; revision <= 7; revision++) {
      commit(revision == 5 ? AL : revision == 7 ? AL_X : null);
    }

    store().flush();

    assertThat(HexFormat.of().formatHex(storage().get(ColumnFamily.META, key(7))))
        .isEqualTo("0a0102616c" + "0501020178");
  }

  @Test
  void rangeDelete_hasItsAuthor_beforeAndAfterAFlush() {
    commit(AL);
    store().flush();
    StoreCommits.commit(store(), AL_X, new WriteSet(List.of(KeyRange.ALL), List.of(), Set.of()));

    assertThat(history()).extracting(HistoryEntry::attribution).containsExactly(AL_X, AL);
    store().flush();
    assertThat(history()).extracting(HistoryEntry::attribution).containsExactly(AL_X, AL);
  }

  /** As a crash leaves it between the rows of a flush and its versions, if it loses the commit. */
  @Test
  void flush_removesEntriesAboveTheFlushedRevision() {
    storage()
        .write(
            new StorageBatch()
                .put(ColumnFamily.META, key(1), HexFormat.of().parseHex("020102616c")));
    commit(null);

    assertThat(history().getFirst().attribution()).isNull();
    store().flush();
    assertThat(hasRows()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "00", "02", "0200", "0202", "020105", "020100", "ffffffffffffffff7f00"})
  void find_damagedRow(String row) {
    storage()
        .write(new StorageBatch().put(ColumnFamily.META, key(1), HexFormat.of().parseHex(row)));

    StoreFailure.expect(ErrorCode.STORAGE_CORRUPTED, () -> table().find(1));
  }

  @Test
  void sweep_removesOnlyRefusedCommitsOfItsRange() {
    NavigableMap<Long, Attribution> expected = commitSeveralRows();
    long end = expected.lastKey() + 1;
    assertFinds(expected, end);

    int steps = 1;
    var sweep = new Sweep(100, 1_400, (_, revision) -> revision % 7 == 0, (_, _) -> false, 1);
    for (long next = table().sweep(sweep, 0); next != 0; steps++) {
      next = table().sweep(sweep, next);
    }

    assertThat(steps).as("steps of one row").isGreaterThan(2);
    expected.subMap(100L, 1_400L).keySet().removeIf(revision -> revision % 7 != 0);
    assertFinds(expected, end);
    assertThat(table().sweep(new Sweep(0, end, (_, _) -> false, (_, _) -> true, 100), 0)).isZero();
    assertThat(hasRows()).isFalse();
  }

  /** Rows that are full by bytes and by commits, with gaps in and between them. */
  private NavigableMap<Long, Attribution> commitSeveralRows() {
    Random random = new Random(1);
    NavigableMap<Long, Attribution> committed = new TreeMap<>();
    for (int i = 0; i < 1_500; i++) {
      String message = i < 200 ? i + "ü".repeat(100) : null;
      Attribution attribution =
          random.nextInt(4) == 0 ? null : new Attribution("token:" + random.nextInt(3), message);
      committed.put(commit(attribution), attribution);
      if (i == 300) {
        store().flush();
      }
    }
    store().flush();
    return committed;
  }

  private void assertFinds(NavigableMap<Long, Attribution> expected, long end) {
    try (AuthorTable.Search search = table().search()) {
      for (long revision = end; revision > 0; revision--) {
        assertThat(table().find(revision))
            .as("revision %d", revision)
            .isEqualTo(expected.get(revision));
        assertThat(search.find(revision))
            .as("revision %d", revision)
            .isEqualTo(expected.get(revision));
      }
    }
  }
}
