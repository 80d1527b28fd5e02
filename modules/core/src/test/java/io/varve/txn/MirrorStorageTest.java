package io.varve.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.CommitLog;
import io.varve.log.LogRecord;
import io.varve.log.LogReplication;
import io.varve.log.WriteSet;
import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.Key;
import io.varve.model.MirrorPosition;
import io.varve.model.MirroredRange;
import io.varve.model.Revision;
import io.varve.model.StoreFailure;
import io.varve.model.StoreId;
import io.varve.model.api.Durability;
import io.varve.model.api.ErrorCode;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.StoreCommits;
import io.varve.mvcc.recovery.CommitLogOptions;
import io.varve.mvcc.recovery.RestorePreparer;
import io.varve.mvcc.table.MetaRow;
import io.varve.storage.ColumnFamily;
import io.varve.storage.InMemoryStorageService;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how mirrored ranges are stored and replicated, as a record and in the legacy form. */
@Timeout(60)
final class MirrorStorageTest {
  private static final MirroredRange A = new MirroredRange("a", Key.of("a/"), Key.of("s/"));
  private static final MirroredRange B = new MirroredRange("b", Key.of("b/"), Key.of("s"));
  private static final MirrorPosition AT =
      new MirrorPosition(StoreId.of(7), 1, 0, false, List.of());

  /** The range {@link #A} as Varve 0.2.0 stored it. Never change these bytes. */
  private static final String A_HEX = "0000000161" + "00000002612f" + "00000002732f";

  private static final IdempotencyId LEGACY_ID = IdempotencyId.of("varve", "mirrored ranges");

  @TempDir private Path directory;
  private final List<Node> nodes = new ArrayList<>();

  @SuppressWarnings("NullAway.Init") // open() sets the fields
  private final class Node {
    private final InMemoryStorageService.State engine = new InMemoryStorageService.State();
    private final MvccSettings settings;
    private TransactionFixture fixture;
    private MvccStore store;
    private MirroredRangeManager mirrors;

    Node(Durability durability, boolean isMember) {
      MvccSettings alone = TransactionFixture.settings(directory, durability);
      settings =
          isMember
              ? alone.with(
                  CommitLogOptions.in(directory.resolve("n" + nodes.size())).with(new Cluster()))
              : alone;
      nodes.add(this);
      open();
    }

    void open() {
      fixture =
          new TransactionFixture(
              InMemoryStorageService.over(engine), settings, TransactionFixture.SETTINGS);
      store = fixture.store;
      mirrors = fixture.manager.mirrors();
    }

    void crash(boolean flushFirst) {
      if (flushFirst) {
        var _ = store.flush();
      }
      fixture.manager.abandon("The test has ended it.");
      open();
    }

    /** Restores the newest state. */
    void restore() {
      var _ = store.flush();
      Revision flushed = store.visible();
      StoreId id = StoreId.of(store.storeId().bits() + 1);
      fixture.close();
      try (InMemoryStorageService copy = InMemoryStorageService.over(engine)) {
        var _ =
            RestorePreparer.prepare(copy, flushed, Instant.EPOCH, Instant.EPOCH, id, 1_000, null);
      }
      open();
    }

    List<LogRecord> follow(Node leader) {
      List<LogRecord> missing =
          StoreCommits.logged(leader.store, store.replica().applied().value());
      StoreCommits.replicate(store, missing);
      return missing;
    }

    void advance(MirroredRange range) {
      var _ = mirrors.commit(range.mirror(), null, AT, WriteSet.NONE, null, null).get();
    }

    @Nullable String metaRow(String name) {
      byte[] row =
          InMemoryStorageService.over(engine.copy())
              .get(ColumnFamily.META, new MetaRow(name).key());
      return row == null ? null : HexFormat.of().formatHex(row);
    }

    void assertOwnsOnly(MirroredRange range) {
      assertThat(mirrors.ranges()).containsExactly(range);
      StoreFailure.expect(
          ErrorCode.RANGE_IS_MIRRORED, () -> fixture.put(range.mirror() + "/k", ""));
      assertThat(fixture.put(range.equals(A) ? "b/k" : "a/k", "")).isPositive();
    }
  }

  private static final class Cluster implements LogReplication {

    @Override
    public CommitLog over(CommitLog own) {
      return own;
    }
  }

  @AfterEach
  void close() {
    nodes.forEach(node -> node.fixture.close());
  }

  private static IdempotencyRecord legacyRecordOfA() {
    return new IdempotencyRecord(LEGACY_ID, Long.MAX_VALUE, HexFormat.of().parseHex(A_HEX));
  }

  @ParameterizedTest
  @CsvSource({
    "SYNC_ON_COMMIT, false",
    "SYNC_ON_COMMIT, true",
    "FLUSH_ONLY, false",
    "FLUSH_ONLY, true"
  })
  void detach_survivesACrash_withItsPosition(Durability durability, boolean flushes) {
    Node node = new Node(durability, false);
    node.mirrors.attach(A, false);
    node.mirrors.attach(B, false);
    node.advance(A);
    node.advance(B);
    node.mirrors.detach("b");

    node.crash(flushes);

    node.assertOwnsOnly(A);
    assertThat(node.mirrors.position("a")).isEqualTo(AT);
    assertThat(node.mirrors.position("b")).isNull();
    var _ = node.store.flush();
    assertThat(node.metaRow("mirrored-ranges")).isEqualTo(A_HEX);

    assertThat(node.store.idempotency().count()).as("one for each position").isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void legacyRecord_appliesUntilTheNextChange(boolean flushes) {
    Node node = new Node(Durability.SYNC_ON_COMMIT, false);
    StoreCommits.keep(node.store, legacyRecordOfA());
    node.crash(flushes);

    node.mirrors.attach(A, false);
    node.assertOwnsOnly(A);

    node.mirrors.detach("a");
    node.crash(flushes);
    assertThat(node.mirrors.ranges()).isEmpty();
    assertThat(node.fixture.put("a/k", "")).isPositive();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restore_keepsTheRanges(boolean isLegacy) {
    Node node = new Node(Durability.SYNC_ON_COMMIT, false);
    if (isLegacy) {
      StoreCommits.keep(node.store, legacyRecordOfA());
    } else {
      node.mirrors.attach(A, false);
    }

    node.restore();

    node.assertOwnsOnly(A);
  }

  @Test
  void restore_pausesEveryMirror_untilItIsResumed() {
    Node node = new Node(Durability.SYNC_ON_COMMIT, false);
    node.mirrors.attach(A, false);
    node.advance(A);
    Revision before = node.store.visible();
    node.mirrors.resumeAfterRestore("a");
    assertThat(node.mirrors.isPausedByRestore("a")).isFalse();
    assertThat(node.store.visible()).as("a resume without a restore").isEqualTo(before);

    for (boolean flushFirst : List.of(false, true)) {
      node.restore();
      node.crash(flushFirst);
      assertThat(node.mirrors.isPausedByRestore("a")).isTrue();

      node.mirrors.resumeAfterRestore("a");
      node.crash(flushFirst);
      assertThat(node.mirrors.isPausedByRestore("a")).isFalse();
      assertThat(node.mirrors.position("a")).isEqualTo(AT);
      assertThat(node.mirrors.isPausedByRestore("b")).as("a mirror without a position").isTrue();
    }
  }

  @Test
  void follower_appliesTheLegacyForm_andThenTheRecord() {
    Node leader = new Node(Durability.SYNC_ON_COMMIT, true);
    Node follower = new Node(Durability.SYNC_ON_COMMIT, true);
    assertThat(leader.store.replica().lead()).isTrue();

    StoreCommits.keep(leader.store, legacyRecordOfA());
    assertThat(follower.follow(leader)).noneMatch(LogRecord.MirrorsChange.class::isInstance);
    assertThat(follower.mirrors.ranges()).containsExactly(A);

    leader.assertOwnsOnly(A);

    leader.advance(A);
    leader.mirrors.detach("a");
    assertThat(leader.mirrors.position("a")).isNull();
    leader.mirrors.attach(A, false);
    leader.advance(A);

    leader.mirrors.attach(B, true);
    leader.mirrors.detach("a");
    assertThat(follower.follow(leader).getLast()).isInstanceOf(LogRecord.MirrorsChange.class);

    assertThat(follower.mirrors.position("a")).isNull();
    assertThat(follower.store.replica().lead()).isTrue();
    follower.assertOwnsOnly(B);
  }
}
