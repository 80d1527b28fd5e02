package io.varve.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.commit.MetadataChange;
import io.varve.log.CommitLog;
import io.varve.log.LogRecord;
import io.varve.log.LogReplication;
import io.varve.log.Write;
import io.varve.log.file.MemoryLogs;
import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.StoreFailure;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.api.ErrorCode;
import io.varve.model.capacity.IdempotencyAccount;
import io.varve.model.history.Hold;
import io.varve.model.history.Retention;
import io.varve.model.history.RetentionPolicy;
import io.varve.model.history.TagName;
import io.varve.model.status.StoreState;
import io.varve.mvcc.holds.Tags;
import io.varve.mvcc.idempotency.IdempotencyLimits;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.read.Snapshot;
import io.varve.storage.InMemoryStorageService;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests for {@link Replica}: a store that leads and one that follows. */
@NullMarked
final class ReplicaTest {
  private static final Key KEY = Key.of("k");
  private static final Key OTHER = Key.of("other");
  private static final RetentionPolicy SHORT_FOR_KEY =
      new RetentionPolicy(
          null, null, null, List.of(new RetentionPolicy.Rule(KEY, 1, Duration.ofSeconds(10))));
  private static final IdempotencyLimits ONE_RECORD = new IdempotencyLimits(1, 1 << 20);

  @TempDir private Path directory;

  private Instant now = Instant.ofEpochSecond(1_000_000);
  private final Disk first = new Disk(1);
  private final Disk second = new Disk(2);
  private boolean membersAgree = true;
  private MvccStore leader;
  private MvccStore follower;

  private final class Disk {
    private final InMemoryStorageService.State engine = new InMemoryStorageService.State();
    private final MemoryLogs logs;

    Disk(long seed) {
      logs = new MemoryLogs(seed);
    }

    MvccStore open() {
      return open(RetentionPolicy.of(new Retention(1, Duration.ofSeconds(10))));
    }

    MvccStore open(RetentionPolicy policy) {
      LogReplication cluster =
          new LogReplication() {
            @Override
            public CommitLog over(CommitLog own) {
              return own;
            }

            @Override
            public boolean membersAgreeOnRetention() {
              return membersAgree;
            }
          };
      MvccSettings settings =
          MvccStoreContract.settings(directory, Durability.SYNC_ON_COMMIT, logs).with(policy);
      return MvccStoreFactory.open(
          InMemoryStorageService.over(engine),
          settings.with(settings.logs().with(cluster)).with(ONE_RECORD),
          () -> now,
          StoreId.of(1),
          MvccListener.NONE);
    }
  }

  @BeforeEach
  void lead() {
    leader = first.open();
    follower = second.open();
    assertThat(leader.replica().lead()).isTrue();
  }

  private void leadWith(RetentionPolicy policy) {
    StoreCommits.end(leader);
    leader = first.open(policy);
    assertThat(leader.replica().lead()).isTrue();
    leader.replica().initializeLeader();
  }

  private void pruneBoth() {
    follow();
    for (MvccStore store : List.of(leader, follower)) {
      store.flush();
      store.prune(PruneRequest.scheduled(Duration.ofMinutes(1)));
    }
  }

  private static int versions(MvccStore store, Key key) {
    try (Snapshot snapshot = store.snapshot()) {
      return snapshot.history(key, 99).size();
    }
  }

  /** Writes {@link #KEY} and {@link #OTHER} twice, and returns the first revision. */
  private long overwriteBoth() {
    Write other = new Write(OTHER, Value.of("v"));
    long old = StoreCommits.commit(leader, put("1"), other);
    StoreCommits.commit(leader, put("2"), other);
    now = now.plusSeconds(100);
    return old;
  }

  @Test
  void retentionOfOneNode_lengthensHistory_butDoesNotShortenIt() {
    var year = new RetentionPolicy(20, Duration.ofDays(365), null, null);
    membersAgree = false;
    leadWith(year);

    for (RetentionPolicy shorter :
        List.of(
            new RetentionPolicy(19, null, null, null),
            new RetentionPolicy(null, Duration.ofDays(1), null, null),
            new RetentionPolicy(null, null, 1L, null),
            SHORT_FOR_KEY)) {
      leadWith(shorter);
      leader.replica().raiseSafePoint(Long.MAX_VALUE);
      assertThat(leader.retention().policy()).isEqualTo(year);
    }

    membersAgree = true;
    leader.replica().raiseSafePoint(Long.MAX_VALUE);
    assertThat(leader.retention().policy()).isEqualTo(SHORT_FOR_KEY.over(year));
  }

  @Test
  void timeOfARevision_isExactOrUnknown_onEveryStore() {
    leader.replica().initializeLeader();
    Map<Long, Long> times = new HashMap<>();
    for (int i = 0; i < 20; i++) {
      now = now.plusMillis(5_003);
      times.put(StoreCommits.commit(leader, put("v" + i)), now.toEpochMilli());
    }
    follow();
    follower.flush();
    for (MvccStore store : List.of(leader, follower)) {
      times.forEach(
          (revision, timeMs) -> assertThat(store.replica().timeMsOf(revision)).isEqualTo(timeMs));
    }

    leader.replica().raiseSafePoint(Long.MAX_VALUE);
    pruneBoth();
    leader.prune(PruneRequest.scheduled(Duration.ofMinutes(1)));

    times.forEach(
        (revision, timeMs) -> assertThat(leader.replica().timeMsOf(revision)).isIn(0L, timeMs));
  }

  @Test
  void follower_appliesTheLoggedRules_andKeepsThemWhenItLeads() {
    leadWith(SHORT_FOR_KEY);
    long old = overwriteBoth();
    leader.replica().raiseSafePoint(Long.MAX_VALUE);
    Hold hold =
        leader.holds().add("00000000000000aa", new Revision(old), Duration.ofHours(1), null);

    pruneBoth();

    assertThat(List.of(versions(follower, KEY), versions(follower, OTHER))).containsExactly(1, 2);
    assertThat(hold.exactKeys().contains(KEY)).as("another store may have pruned it").isFalse();
    assertThat(follower.holds().list()).containsExactly(hold);
    StoreCommits.end(follower);
    follower = second.open(RetentionPolicy.DEFAULTS);
    assertThat(follower.replica().lead()).isTrue();
    follower.replica().initializeLeader();
    assertThat(follower.retention().policy()).isEqualTo(SHORT_FOR_KEY);
  }

  /**
   * Up to version 0.4.0, a leader logged this record while it did not know the versions of all
   * members.
   */
  @Test
  void safePointOfAllKeys_isApplied() throws InterruptedException {
    leader.replica().initializeLeader();
    overwriteBoth();

    MetadataChange change =
        (revision, previous, timeMs) ->
            new LogRecord.SafePointChange(revision, previous, timeMs, previous);
    assertThat(leader.commits().order(change, Duration.ofMinutes(1)).await()).isTrue();
    pruneBoth();

    assertThat(versions(follower, KEY)).isOne();
  }

  @Test
  void pruneOnRequest_isLoggedByTheLeader_andCarriedOutByAll() {
    leadWith(RetentionPolicy.DEFAULTS);
    overwriteBoth();
    leader.flush();
    PruneRequest request =
        new PruneRequest(new Retention(1, Duration.ZERO), false, Duration.ofMinutes(1))
            .withKeys(KeyRange.prefix(KEY));
    StoreFailure.expect(ErrorCode.STORE_UNAVAILABLE, () -> follower.prune(request));

    assertThat(leader.prune(request).versions()).isOne();
    leader.prune(request.withKeys(KeyRange.prefix(Key.of("none"))));
    StoreCommits.commit(leader, put("3"));
    pruneBoth();

    assertThat(List.of(versions(follower, KEY), versions(follower, OTHER))).containsExactly(2, 2);
  }

  @Test
  void sizeLimit_isEvaluatedOnlyByTheLeader() {
    leadWith(RetentionPolicy.DEFAULTS);
    overwriteBoth();
    now = now.plusSeconds(300);
    follower.retention().setDefaultMaxHistoryBytes(1);
    pruneBoth();
    assertThat(versions(follower, KEY)).isEqualTo(2);

    leader.retention().setDefaultMaxHistoryBytes(1);
    leader.replica().raiseSafePoint(Long.MAX_VALUE);
    pruneBoth();

    assertThat(versions(follower, KEY)).isOne();
  }

  private static Write put(String value) {
    return new Write(KEY, Value.of(value));
  }

  /** Gives the follower what it does not have. */
  private void follow() {
    List<LogRecord> missing = StoreCommits.logged(leader, follower.replica().applied().value());
    follower.replica().apply(missing);
  }

  private static Value read(MvccStore store, long revision) {
    try (Snapshot snapshot = store.snapshotAt(new Revision(revision))) {
      return Objects.requireNonNull(snapshot.get(KEY)).value();
    }
  }

  @Test
  void timeOfClientIds_isCurrent_beforeTheFirstCommit_whenQuiet_andAfterAReopening() {
    assertThat(leader.idempotency().timeMs()).isEqualTo(now.toEpochMilli());

    StoreCommits.commit(leader, put("1"));
    now = now.plus(Duration.ofDays(2));
    assertThat(leader.idempotency().timeMs()).isEqualTo(now.toEpochMilli());

    leader.flush();
    leadWith(RetentionPolicy.DEFAULTS);
    assertThat(leader.idempotency().timeMs()).isEqualTo(now.toEpochMilli());
  }

  @Test
  void fullIdempotencyTable_thatRefusesEveryWrite_stillExpiresItsRecords() {
    IdempotencyId id = IdempotencyId.of("caller", "key");
    StoreCommits.keep(leader, IdempotencyRecord.of(id, Duration.ofMinutes(1), new byte[0]));
    leader.flush();
    assertTableRefuses();
    assertThat(leader.expiries().expireIdempotencyRecords()).as("before its end").isZero();
    now = now.plus(Duration.ofMinutes(2));
    assertThat(leader.expiries().expireIdempotencyRecords()).as("by the clock alone").isZero();

    assertTableRefuses();

    assertThat(leader.expiries().expireIdempotencyRecords()).isOne();
    assertThat(leader.idempotencyQuota().hasCapacity(IdempotencyAccount.DEFAULT)).isTrue();
  }

  private void assertTableRefuses() {
    StoreFailure.expect(
        ErrorCode.STORE_UNAVAILABLE,
        () -> leader.idempotencyQuota().requireCapacity(IdempotencyAccount.DEFAULT));
  }

  @Test
  void follower_replicatesVersionsHoldsAndTheSecret() {
    byte[] secret = leader.metadata().secret(new byte[] {1, 2});
    long old = StoreCommits.commit(leader, put("1"));
    leader.holds().add("00000000000000aa", new Revision(old), Duration.ofHours(1), "mine");
    long last = StoreCommits.commit(leader, put("2"));
    follow();

    assertThat(follower.visible()).isEqualTo(new Revision(last));
    assertThat(follower.durable()).isEqualTo(new Revision(last));
    assertThat(read(follower, old)).isEqualTo(Value.of("1"));
    assertThat(read(follower, last)).isEqualTo(Value.of("2"));
    assertThat(follower.metadata().secret(new byte[] {9})).isEqualTo(secret);
    assertThat(follower.holds().list()).isEqualTo(leader.holds().list()).hasSize(1);
  }

  @Test
  void follower_refusesWrites_untilItLeads() {
    long last = StoreCommits.commit(leader, put("1"));
    follow();
    assertThat(follower.state()).isEqualTo(StoreState.FOLLOWING);
    StoreFailure.expect(ErrorCode.STORE_UNAVAILABLE, () -> StoreCommits.commit(follower, put("2")));

    assertThat(follower.replica().lead()).isTrue();
    assertThat(StoreCommits.commit(follower, put("2"))).isEqualTo(last + 1);
  }

  @Test
  void follower_afterARestart_keepsItsCommits() {
    StoreCommits.commit(leader, put("1"));
    follow();
    follower.flush();
    long last = StoreCommits.commit(leader, put("2"));
    follow();
    StoreCommits.end(follower);

    follower = second.open();
    assertThat(follower.visible()).isEqualTo(new Revision(last));
    assertThat(read(follower, last)).isEqualTo(Value.of("2"));
    StoreCommits.commit(leader, put("3"));
    follow();
  }

  @Test
  void versions_stay_untilTheSafePointRises() {
    long old = StoreCommits.commit(leader, put("1"));
    StoreCommits.commit(leader, put("2"));
    now = now.plusSeconds(100);
    long last = StoreCommits.commit(leader, put("3"));
    follow();
    for (MvccStore store : List.of(leader, follower)) {
      store.flush();
      store.prune(PruneRequest.scheduled(Duration.ofMinutes(1)));
      assertThat(read(store, old)).isEqualTo(Value.of("1"));
    }

    now = now.plusSeconds(100);
    leader.replica().raiseSafePoint(Long.MAX_VALUE);
    follow();
    for (MvccStore store : List.of(leader, follower)) {
      store.flush();
      store.prune(PruneRequest.scheduled(Duration.ofMinutes(1)));
      StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> read(store, old));
      assertThat(read(store, last)).isEqualTo(Value.of("3"));
    }
  }

  @Test
  void hold_keepsStateAndLog_onAFollower() {
    long held = StoreCommits.commit(leader, put("1"));
    leader.holds().add("00000000000000aa", null, Duration.ofHours(1), null);
    long pruned = StoreCommits.commit(leader, put(MvccStoreContract.filling("2")));
    StoreCommits.commit(leader, put(MvccStoreContract.filling("3")));
    now = now.plusSeconds(100);
    leader.replica().raiseSafePoint(Long.MAX_VALUE);
    follow();

    follower.flush();
    follower.prune(new PruneRequest(null, false, Duration.ofMinutes(1)));

    assertThat(read(follower, held + 1)).isEqualTo(Value.of("1"));
    StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> read(follower, pruned));
    assertThat(follower.commitReader().base()).isLessThan(held);
  }

  /** This store still has the revision, and another may have dropped it. */
  @Test
  void holdBelowTheSafePoint_isRefused() {
    long old = StoreCommits.commit(leader, put("1"));
    StoreCommits.commit(leader, put("2"));
    now = now.plusSeconds(100);
    leader.replica().raiseSafePoint(Long.MAX_VALUE);

    assertThat(read(leader, old)).isEqualTo(Value.of("1"));
    StoreFailure.expect(
        ErrorCode.REVISION_PRUNED,
        () -> leader.holds().add("00000000000000aa", new Revision(old), Duration.ofHours(1), null));
  }

  @Test
  void tagOfAPastRevision_onAFollower_keepsOnlyUnprunedVersions() {
    long old = StoreCommits.commit(leader, put("1"), new Write(OTHER, Value.of("v")));
    StoreCommits.commit(leader, put("2"));
    leader.flush();
    now = now.plusSeconds(100);
    leader.replica().raiseSafePoint(Long.MAX_VALUE);
    follow();
    follower.flush();
    follower.prune(PruneRequest.scheduled(Duration.ofMinutes(1)));

    var _ =
        leader
            .tags()
            .set(new Tags.Request(new TagName("old"), null, new Revision(old), null, "", false));
    StoreCommits.commit(leader, new Write(OTHER, Value.of("w")));
    now = now.plusSeconds(100);
    leader.replica().raiseSafePoint(Long.MAX_VALUE);
    pruneBoth();
    StoreCommits.end(follower);
    follower = second.open();

    assertThat(read(leader, old)).isEqualTo(Value.of("1"));
    StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> read(follower, old));
    assertThat(versions(follower, OTHER)).isEqualTo(2);
  }

  /** The next page of a scan on a follower may be asked of any node. */
  @Test
  void safePoint_staysBelowTheReadersOfFollowers() {
    long old = StoreCommits.commit(leader, put("1"));
    long last = StoreCommits.commit(leader, put("2"));
    follow();
    assertThat(follower.replica().oldestRead()).isEqualTo(last);
    try (var _ = follower.snapshotAt(new Revision(old))) {
      now = now.plusSeconds(100);
      leader.replica().raiseSafePoint(follower.replica().oldestRead());
    }
    leader.flush();
    leader.prune(PruneRequest.scheduled(Duration.ofMinutes(1)));
    assertThat(read(leader, old)).isEqualTo(Value.of("1"));
  }

  @Test
  void safePoint_risesOnce_whileNothingIsWritten() {
    StoreCommits.commit(leader, put("1"));
    long written = leader.visible().value();
    Replica leading = leader.replica();
    for (int i = 0; i < 5; i++) {
      now = now.plusSeconds(100);
      leading.raiseSafePoint(Long.MAX_VALUE);
    }
    assertThat(leader.visible().value()).isBetween(written + 1, written + 2);
  }
}
