package io.varve.txn.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.StoreFailure;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.api.ErrorCode;
import io.varve.mvcc.ManualClock;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.MvccStoreFactory;
import io.varve.mvcc.coordination.Job;
import io.varve.mvcc.coordination.JobId;
import io.varve.mvcc.coordination.JobState;
import io.varve.mvcc.coordination.Lease;
import io.varve.mvcc.coordination.ResourceName;
import io.varve.mvcc.coordination.RowKeys;
import io.varve.mvcc.prune.GarbageCompactor;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.storage.ColumnFamily;
import io.varve.storage.CountingStorage;
import io.varve.storage.FailingStorageService;
import io.varve.storage.StorageIterator;
import io.varve.storage.rocksdb.RocksDbStorageService;
import io.varve.txn.CommitResult;
import io.varve.txn.StoreTransactionManager;
import io.varve.txn.TestManager;
import io.varve.txn.Transaction;
import io.varve.txn.TransactionFixture;
import io.varve.txn.TransactionSettings;
import io.varve.txn.WriteView;
import io.varve.txn.options.Isolation;
import io.varve.txn.options.TransactionOptions;
import io.varve.txn.simulation.SimulatedStore;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
final class CoordinatorTest {

  private static final ResourceName NAME = new ResourceName("mail");
  private static final Duration LEASE = Duration.ofSeconds(15);
  private static final Duration DAY = Duration.ofDays(1);

  private final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private final AtomicLong nanos = new AtomicLong();
  private final AtomicLong requests = new AtomicLong();

  @TempDir private Path directory;
  private Durability durability = Durability.SYNC_ON_INTERVAL;
  private CountingStorage counted;
  private FailingStorageService storage;
  private MvccStore store;
  private StoreTransactionManager manager;
  private Queues queues;
  private Locks locks;

  @BeforeEach
  void open() {
    counted =
        new CountingStorage(
            RocksDbStorageService.open(SimulatedStore.smallRocksDb(directory.resolve("db"))));
    storage = new FailingStorageService(counted);
    store =
        MvccStoreFactory.open(
            storage,
            TransactionFixture.settings(directory, durability),
            clock,
            TestManager.ID,
            MvccListener.NONE);
    manager = TestManager.start(store, TransactionSettings.DEFAULTS, nanos::get);
    queues = manager.coordinator().queues();
    locks = manager.coordinator().locks();
    manager.coordinator().sweep();
  }

  @AfterEach
  void close() {
    manager.close();
  }

  private void crash() {
    manager.abandon("crash");
    open();
  }

  private void pass(Duration time) {
    clock.advance(time);
    nanos.addAndGet(time.toNanos());
    manager.coordinator().sweep();
  }

  private <T> T commit(Function<WriteView, T> work) {
    return manager.execute(TransactionOptions.DEFAULTS, work).result();
  }

  private static NewJob job(Duration delay) {
    return new NewJob(NAME, Value.of("job"), delay, null);
  }

  private List<JobId> add(int jobs, Duration delay) {
    return commit(view -> Stream.generate(() -> view.enqueue(job(delay))).limit(jobs).toList());
  }

  private static LeaseRequest request(String id, Duration lease, Duration wait) {
    return new LeaseRequest(NAME, id, true, "", id, lease, wait, () -> {});
  }

  private List<Receipt> claim(int limit) {
    return claim(request("r" + requests.incrementAndGet(), LEASE, Duration.ZERO), limit);
  }

  private List<Receipt> claim(LeaseRequest request, int limit) {
    Granted<List<Queues.Claim>> granted = queues.claim(request, limit, Long.MAX_VALUE, _ -> {});
    return granted == null
        ? List.of()
        : granted.result().stream().map(Queues.Claim::receipt).toList();
  }

  private boolean acknowledge(Receipt receipt) {
    return commit(view -> view.tryStep(new CoordinationStep.Acknowledge(NAME, receipt)));
  }

  /** Returns the token, or 0 after taking a place in the line. */
  private long acquire(String id, Duration lease) {
    Granted<Long> granted = locks.acquire(request(id, lease, Duration.ofNanos(1)));
    return granted == null ? 0 : granted.result();
  }

  private boolean isHeld(long token) {
    return manager.coordinator().isPossible(new CoordinationStep.Fence(NAME, token));
  }

  private List<Job> jobs() {
    return queues.jobs(NAME, EnumSet.allOf(JobState.class), null, Integer.MAX_VALUE);
  }

  @Test
  void oldestJob_isFoundBehindReturnedJobs_withoutReadingTheWholeBacklog() {
    var _ = add(40, Duration.ZERO);
    List<Receipt> claimed = claim(40);
    clock.advance(Duration.ofSeconds(1));
    Instant added = clock.instant();
    var _ = add(1_000, Duration.ZERO);
    clock.advance(Duration.ofSeconds(1));
    claimed.forEach(receipt -> queues.release(NAME, receipt, Duration.ZERO, false));
    var _ = store.flush();
    counted.moves = 0;

    assertThat(queues.list(KeyRange.ALL, 1).getFirst().oldest()).isEqualTo(added);
    assertThat(counted.moves).isLessThan(250);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void queue_followsItsModel_throughFlushesAndCrashes_andLeavesNoRow(int seed) {
    var random = new Random(seed);
    Map<JobId, JobState> model = new TreeMap<>();
    List<Receipt> claims = new ArrayList<>();
    for (int step = 0; step < 200; step++) {
      switch (random.nextInt(12)) {
        case 0 ->
            add(random.nextInt(1, 100), Duration.ZERO).forEach(id -> model.put(id, JobState.READY));
        case 1 -> add(random.nextInt(1, 100), LEASE).forEach(id -> model.put(id, JobState.DELAYED));
        case 2 -> {
          pass(LEASE);
          model.replaceAll((_, state) -> state == JobState.DEAD ? state : JobState.READY);
          assertThat(claims).noneMatch(this::acknowledge);
          claims.clear();
        }
        case 3 -> store.flush();
        case 4 -> {
          if (step % 3 == 0) {
            crash();
          }
        }
        case 5, 6, 7 -> {
          claims.forEach(receipt -> end(receipt, random, model));
          claims.clear();
        }
        default -> {
          int limit = random.nextInt(1, 80);
          List<Receipt> claimed = claim(limit);
          assertThat(claimed)
              .map(Receipt::job)
              .isEqualTo(
                  model.keySet().stream()
                      .filter(id -> model.get(id) == JobState.READY)
                      .limit(limit)
                      .toList());
          claimed.forEach(receipt -> model.put(receipt.job(), JobState.RUNNING));
          claims.addAll(claimed);
        }
      }
      assertThat(jobs().stream().collect(Collectors.toMap(Job::id, Job::state))).isEqualTo(model);
      for (JobState state : JobState.values()) {
        assertThat(
                queues.list(KeyRange.ALL, 1).stream()
                    .mapToLong(queue -> queue.counts().of(state))
                    .sum())
            .isEqualTo(Collections.frequency(model.values(), state));
      }
    }
    queues.purge(KeyRange.ALL);
    store.flush();
    assertThat(store.coordination().scan(new KeyRange(null, Key.of("z")), 10))
        .containsOnlyKeys(RowKeys.IN_USE);
  }

  private void end(Receipt receipt, Random random, Map<JobId, JobState> model) {
    switch (random.nextInt(8)) {
      case 0 -> {
        queues.release(NAME, receipt, Duration.ZERO, false);
        model.put(receipt.job(), JobState.READY);
      }
      case 1 ->
          model.put(
              receipt.job(), queues.fail(NAME, receipt, "failed", new Redelivery(2, LEASE, LEASE)));
      default -> {
        assertThat(acknowledge(receipt)).isTrue();
        model.remove(receipt.job());
      }
    }
  }

  @Test
  void crashInAFlushWithoutALog_keepsAJobOrItsResult() {
    close();
    durability = Durability.FLUSH_ONLY;
    open();
    boolean hasFailed = true;
    for (int failing = 2; hasFailed; failing++) {
      Key result = Key.of("result" + failing);
      add(1, Duration.ZERO);
      Receipt receipt = claim(1).getFirst();
      store.flush();
      var _ =
          commit(
              view -> {
                view.put(result, Value.of("done"));
                return view.tryStep(new CoordinationStep.Acknowledge(NAME, receipt));
              });
      storage.failAt(failing / 2, failing % 2 == 0);
      hasFailed = catchThrowable(store::flush) != null;
      crash();

      boolean isDone = commit(view -> view.get(result) != null);
      assertThat(acknowledge(receipt)).isNotEqualTo(isDone);
    }
  }

  @Test
  void claimThatEndsBeforeTheCommit_commitsNothing() {
    add(1, Duration.ZERO);
    Receipt stale = claim(1).getFirst();
    try (Transaction late = manager.begin(TransactionOptions.DEFAULTS.with(DAY))) {
      assertThat(late.tryStep(new CoordinationStep.Acknowledge(NAME, stale))).isTrue();
      var _ = late.enqueue(job(Duration.ZERO));
      pass(LEASE);
      assertThat(claim(1)).hasSize(1);

      assertThat(late.commit()).isInstanceOf(CommitResult.Conflicted.class);
    }
    assertThat(jobs()).map(Job::id).containsExactly(stale.job());
  }

  @Test
  void rollbackToASavepoint_dropsItsJobs() {
    try (Transaction work = manager.begin(TransactionOptions.DEFAULTS)) {
      JobId kept = work.enqueue(job(Duration.ZERO));
      int savepoint = work.savepoint();
      var _ = work.enqueue(job(Duration.ZERO));
      work.rollbackTo(savepoint);
      var _ = work.commit();

      assertThat(jobs()).map(Job::id).containsExactly(kept);
    }
  }

  @Test
  void repeatedClaim_getsTheSameJobs_untilItIsWithdrawn() {
    add(3, Duration.ZERO);
    LeaseRequest request = request("lost", LEASE, DAY);
    List<Receipt> first = claim(request, 2);
    crash();
    assertThat(claim(request, 2)).isEqualTo(first);

    assertThat(queues.withdraw(NAME, "lost")).isTrue();

    assertThatThrownBy(() -> claim(request, 2)).hasMessageContaining("was released");
    assertThat(jobs()).map(Job::attempts).containsOnly(Job.Attempts.NONE);
  }

  @Test
  void jobThatKillsItsWorkers_becomesADeadLetter() {
    add(1, Duration.ZERO);
    for (int i = 0; i < JobRows.MAX_ABANDONED; i++) {
      assertThat(claim(1)).hasSize(1);
      pass(LEASE);
    }
    assertThat(jobs()).map(Job::state).containsExactly(JobState.DEAD);
  }

  @Test
  void thousandWaitingWorkers_commitNothing_andEachGetsOneJob() throws Exception {
    Revision before = store.visible();
    Set<String> waiting = ConcurrentHashMap.newKeySet();
    Set<JobId> claimed = new HashSet<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<List<Receipt>>> workers =
          IntStream.range(0, 1_000)
              .mapToObj(Integer::toString)
              .map(
                  id ->
                      new LeaseRequest(
                          NAME,
                          id,
                          false,
                          "",
                          "",
                          LEASE,
                          Duration.ofMinutes(1),
                          () -> waiting.add(id)))
              .map(request -> threads.submit(() -> claim(request, 1)))
              .toList();
      await().until(() -> waiting.size() == workers.size());
      pass(DAY);
      assertThat(store.visible()).isEqualTo(before);

      List<JobId> added = add(workers.size(), Duration.ZERO);
      for (Future<List<Receipt>> worker : workers) {
        claimed.add(worker.get().getFirst().job());
      }
      assertThat(claimed).isEqualTo(Set.copyOf(added));
    }
  }

  @Test
  void renewal_commitsNothing_andOutlastsACrash() {
    long token = acquire("a", LEASE);
    Revision before = store.visible();
    for (int i = 0; i < 10; i++) {
      pass(LEASE.minusMillis(1));
      locks.renew(NAME, token, null);
    }
    assertThat(store.visible()).isEqualTo(before);
    crash();

    pass(LEASE.minusMillis(1));
    assertThat(isHeld(token)).isTrue();
    pass(Duration.ofMillis(1));
    assertThat(isHeld(token)).isFalse();
    assertThat(acquire("b", LEASE)).isGreaterThan(token);
  }

  @Test
  void longLease_isNeitherShortenedNorDoubledByACrash() {
    long token = acquire("a", DAY);
    pass(DAY.dividedBy(2));
    locks.renew(NAME, token, null);
    pass(DAY.minusHours(1));
    crash();

    pass(Duration.ofHours(1));
    assertThat(isHeld(token)).isTrue();
    pass(Duration.ofMinutes(1));
    assertThat(isHeld(token)).isFalse();
  }

  @Test
  void waiter_keepsItsPlaceBetweenRequests_butNotForLong() {
    long first = acquire("a", LEASE);
    assertThat(Stream.of("b", "dead", "c").map(id -> acquire(id, LEASE))).containsOnly(0L);
    assertThat(locks.release(NAME, first)).isTrue();

    assertThat(acquire("c", LEASE)).isZero();
    assertThat(locks.release(NAME, acquire("b", LEASE))).isTrue();
    pass(Duration.ofSeconds(2));
    assertThat(acquire("c", LEASE)).isZero();
    pass(Duration.ofSeconds(2));
    assertThat(acquire("c", LEASE)).isPositive();
    assertThat(locks.release(NAME, first)).isFalse();
  }

  @Test
  void lateDuplicateOfAnAcquire_doesNotTakeTheLockAgain() {
    assertThat(locks.release(NAME, acquire("a", DAY))).isTrue();
    assertThatThrownBy(() -> acquire("a", DAY)).hasMessageContaining("was released");
  }

  @Test
  void fence_refusesAnUncheckedSnapshotFromBeforeTheLock() {
    add(1, DAY);
    try (Transaction early = manager.begin(TransactionOptions.DEFAULTS.with(Isolation.SNAPSHOT))) {
      var fence = new CoordinationStep.Fence(NAME, acquire("a", LEASE));
      assertThatThrownBy(() -> early.tryStep(fence)).hasMessageContaining("began before");
    }
  }

  @Test
  void finishedJobs_freeTheirSpaceAndMetadata_evenAfterACrash() {
    byte[] value = new byte[100_000];
    var random = new Random(1);
    for (int i = 0; i < 60; i++) {
      random.nextBytes(value);
      var _ =
          commit(
              view -> view.enqueue(new NewJob(NAME, Value.wrap(value.clone(), null), DAY, null)));
      pass(Duration.ofSeconds(1));
      if (i % 20 == 19) {
        store.flush();
      }
    }
    long rowsBefore = metaRows();
    queues.purge(KeyRange.ALL);
    store.flush();
    crash();

    pass(DAY.multipliedBy(2));
    store.prune(PruneRequest.scheduled(DAY));
    new GarbageCompactor(storage, () -> 0).compact(Long.MAX_VALUE);

    assertThat(storage.stats().liveSstBytes()).isLessThan(value.length);
    store.prune(PruneRequest.scheduled(DAY));
    assertThat(metaRows()).isLessThan(rowsBefore - 40);
  }

  private long metaRows() {
    long count = 0;
    try (StorageIterator rows = storage.iterate(ColumnFamily.META)) {
      for (rows.seekToFirst(); rows.valid(); rows.next()) {
        count++;
      }
    }
    return count;
  }

  private static LeaseRequest requestOf(String caller, String id) {
    return new LeaseRequest(NAME, id, true, caller, "", DAY, Duration.ZERO, () -> {});
  }

  /** Lets requests wait for a lock until the table has only this many places for other leases. */
  private void leavePlaces(int places) {
    assertThat(acquire("holder", DAY)).isPositive();
    for (long i = locks.usage().limit() - places; i > 1; i--) {
      var _ = acquire("waiter" + i, DAY);
    }
  }

  @Test
  void share_countsEveryClaim_alsoAfterARestart() {
    var _ = add(300, Duration.ZERO);
    leavePlaces(200);

    assertThat(claim(requestOf("pay", "first"), 100)).hasSize(100);
    assertThat(claim(requestOf("pay", "second"), 100)).hasSize(80);
    crash();
    leavePlaces(200);

    var _ =
        StoreFailure.expect(ErrorCode.TOO_MANY_REQUESTS, () -> claim(requestOf("pay", "third"), 1));
    assertThat(claim(requestOf("web", "other"), 10)).hasSize(10);
    assertThat(locks.usage().used()).isEqualTo(locks.usage().limit() - 10);
  }

  @Test
  void leaseOfVersion050_hasNoCaller() {
    var lease = new Lease(7, "store", "request", "owner", 1, 2, DAY, "");
    byte[] row = lease.encode().toBytes();

    assertThat(Lease.decode(Value.wrap(Arrays.copyOf(row, row.length - 1), null))).isEqualTo(lease);
  }

  @Test
  void takeBack_endsOnlyTheNamedClaims_alsoAfterARestart() {
    var _ = add(302, Duration.ZERO);
    List<Receipt> ofWeb = claim(requestOf("web", "w"), 2);
    List<Receipt> ofPay = claim(requestOf("pay", "p"), 300);
    crash();

    assertThat(queues.takeBackAll(NAME, "pay")).isEqualTo(300);
    assertThat(queues.takeBack(NAME, ofWeb.getFirst().job())).isTrue();
    assertThat(queues.takeBack(NAME, ofWeb.getFirst().job())).isFalse();

    assertThat(acknowledge(ofPay.getLast())).isFalse();
    assertThat(acknowledge(ofWeb.getFirst())).isFalse();
    assertThat(acknowledge(ofWeb.getLast())).isTrue();
    assertThat(jobs())
        .hasSize(301)
        .allMatch(job -> job.state() == JobState.READY && job.attempts().failures() == 0);
    assertThat(locks.usage().used()).isZero();
  }

  @Test
  void renewal_doesNotWaitForAStalledClaim() {
    var _ = add(2, Duration.ZERO);
    Receipt receipt = claim(1).getFirst();
    long token = acquire("holder", LEASE);
    pass(LEASE.minusSeconds(1));
    Runnable renewals =
        () -> {
          locks.renew(NAME, token, null);
          queues.renew(NAME, receipt, LEASE);
        };

    var _ =
        queues.claim(
            request("stalled", LEASE, Duration.ZERO),
            1,
            1,
            _ -> CompletableFuture.runAsync(renewals).join());

    pass(LEASE.minusSeconds(1));
    assertThat(isHeld(token)).isTrue();
    assertThat(acknowledge(receipt)).isTrue();
  }
}
