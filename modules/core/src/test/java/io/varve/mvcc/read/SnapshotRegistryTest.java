package io.varve.mvcc.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.StoreFailure;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.RetentionPolicy;
import io.varve.model.history.SafePoints;
import io.varve.mvcc.prune.PruneSafePoint;
import io.varve.mvcc.schema.SafePointTable;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.storage.ForwardingStorageService;
import io.varve.storage.InMemoryStorageService;
import io.varve.storage.StorageBatch;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests for {@link SnapshotRegistry} and {@link PruneSafePoint}. */
@Timeout(60)
@Tag("race")
final class SnapshotRegistryTest {
  private final SnapshotRegistry registry = new SnapshotRegistry((_, _) -> false);

  private static SafePoints ofAll(long revision) {
    return SafePoints.NONE.raise(KeyRange.ALL, revision);
  }

  @CanIgnoreReturnValue
  private long[] raise(long safePoint) {
    return registry.raise(ofAll(safePoint)).in(KeyRange.ALL);
  }

  private PruneSafePoint safePoint(StoreMeta meta) {
    return new PruneSafePoint(meta.storage(), registry, () -> RetentionPolicy.DEFAULTS);
  }

  @Test
  void register_beforeTheSafePointIsRaised() {
    var _ = registry.register(5);

    assertThat(raise(9)).containsExactly(5);
    assertThat(registry.highestSafePoint()).isEqualTo(9);
  }

  @Test
  void register_afterTheSafePointIsRaised() {
    raise(9);

    StoreException failure =
        StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> registry.register(8));

    assertThat(failure.context())
        .containsEntry("requested", 8L)
        .containsEntry("oldestRevision", 9L);
    assertThat(registry.size()).as("a refused reader leaves nothing behind").isZero();
    assertThat(registry.register(9).revision()).isEqualTo(9);
  }

  @Test
  void register_belowTheSafePoint_succeedsOnlyAtARegisteredRevision() {
    SnapshotRegistry.Lease first = registry.register(5);
    raise(9);

    SnapshotRegistry.Lease second = registry.register(5);
    first.close();

    assertThat(registry.held().in(KeyRange.ALL)).containsExactly(5);
    StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> registry.register(4));
    SnapshotRegistry.Lease third = registry.register(5);
    second.close();
    third.close();
    StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> registry.register(5));
  }

  @Test
  void register_revisionZero() {
    raise(9);

    assertThat(registry.register(0).revision()).isZero();
  }

  /** Two readers that are both about to be refused must not let each other in. */
  @ParameterizedTest(name = "seed={0}")
  @ValueSource(longs = {1, 2})
  void register_concurrentReadersBelowTheSafePoint_areBothRefused(long seed) throws Exception {
    var random = new Random(seed);
    raise(1_000);
    var start = new CyclicBarrier(2);
    try (ExecutorService pool = Executors.newFixedThreadPool(2)) {
      for (int round = 0; round < 3_000; round++) {
        long revision = 1 + random.nextLong(900);
        Future<@Nullable StoreException> one = pool.submit(() -> refused(start, revision));
        Future<@Nullable StoreException> two = pool.submit(() -> refused(start, revision));
        assertThat(one.get()).isNotNull();
        assertThat(two.get()).isNotNull();
      }
    }
    assertThat(registry.size()).isZero();
  }

  private @Nullable StoreException refused(CyclicBarrier start, long revision) throws Exception {
    start.await();
    try {
      var _ = registry.register(revision);
      return null;
    } catch (StoreException e) {
      return e;
    }
  }

  /** Whichever comes second sees the other: the reader is refused, or its revision is held. */
  @Test
  void register_whileTheSafePointIsRaised() throws Exception {
    var start = new CyclicBarrier(2);
    try (ExecutorService pool = Executors.newFixedThreadPool(1)) {
      for (int round = 1; round <= 5_000; round++) {
        long revision = round;
        var registered =
            pool.submit(
                () -> {
                  start.await();
                  try {
                    return registry.register(revision);
                  } catch (StoreException _) {
                    return null;
                  }
                });
        start.await();
        long[] held = raise(revision + 1);
        SnapshotRegistry.Lease lease = registered.get();
        if (lease != null) {
          assertThat(Arrays.binarySearch(held, revision)).isNotNegative();
          lease.close();
        }
      }
    }
  }

  @Test
  void oldest_returnsTheLowestRegisteredRevision() {
    assertThat(registry.oldest(42)).isEqualTo(42);
    var _ = registry.register(7);
    SnapshotRegistry.Lease five = registry.register(5);
    assertThat(registry.oldest(42)).isEqualTo(5);
    assertThat(registry.oldest(3)).isEqualTo(3);
    five.close();
    five.close();
    assertThat(registry.oldest(42)).isEqualTo(7);
    assertThat(registry.size()).isEqualTo(1);
  }

  /** What is only kept need not be remembered for checks of conflicts. */
  @Test
  void oldestReader_ignoresRetentionOnlyLeases() {
    assertThat(registry.oldestReader()).isEqualTo(Long.MAX_VALUE);
    registry.register(5).retentionOnly();
    var _ = registry.resume(6, KeyRanges.ALL, false);
    assertThat(registry.oldestReader()).isEqualTo(Long.MAX_VALUE);
    var _ = registry.register(7);

    assertThat(registry.oldestReader()).isEqualTo(7);
    assertThat(registry.oldest(42)).isEqualTo(5);
  }

  @Test
  void resume_belowTheSafePoint_keepsTheRevisionReadable() {
    raise(9);
    SnapshotRegistry.Lease kept = registry.resume(5, KeyRanges.ALL, false);

    registry.register(5).close();
    StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> registry.register(6));
    assertThat(registry.held().in(KeyRange.ALL)).containsExactly(5);
    kept.close();
    StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> registry.register(5));
  }

  @Test
  void raiseSafePoint_neverLowersIt() {
    raise(9);
    raise(3);

    assertThat(registry.highestSafePoint()).isEqualTo(9);
  }

  @Test
  void raise_persistsBeforeItPublishes() {
    var storage =
        new ForwardingStorageService(InMemoryStorageService.create()) {
          @Override
          public void write(StorageBatch batch) {
            assertThat(registry.highestSafePoint())
                .as("nobody is refused before it is on disk")
                .isZero();
            super.write(batch);
          }
        };
    StoreMeta meta = new StoreMeta(storage);

    safePoint(meta).raise(ofAll(9), 10);

    assertThat(new SafePointTable(meta.storage()).read()).isEqualTo(ofAll(9));
    assertThat(registry.highestSafePoint()).isEqualTo(9);
  }

  @Test
  void register_protectsOnlyRangesThatWereReadableAtRegistration() {
    KeyRange config = KeyRange.prefix(Key.of("config/"));
    KeyRange sessions = KeyRange.prefix(Key.of("sessions/"));
    registry.raise(SafePoints.NONE.raise(sessions, 9));
    SnapshotRegistry.Lease first = registry.register(5);

    HeldRevisions held = registry.raise(SafePoints.NONE.raise(config, 7));

    assertThat(held.in(config)).containsExactly(5);
    assertThat(held.in(sessions)).isEmpty();
    for (SnapshotRegistry.Lease lease : List.of(first, registry.register(5))) {
      assertThat(lease.exactKeys().cover(config)).isTrue();
      assertThat(
              StoreFailure.expect(
                      ErrorCode.REVISION_PRUNED,
                      () -> registry.requireReadable(new Revision(lease.revision()), sessions))
                  .context())
          .containsEntry("oldestRevision", 9L);
    }
    assertThat(
            StoreFailure.expect(
                    ErrorCode.REVISION_PRUNED,
                    () -> registry.requireReadable(new Revision(6), config))
                .context())
        .containsEntry("oldestRevision", 7L);
  }

  @Test
  void raise_aboveTheVisibleRevision_throws() {
    PruneSafePoint safePoint = safePoint(new StoreMeta(InMemoryStorageService.create()));

    assertThatIllegalStateException().isThrownBy(() -> safePoint.raise(ofAll(9), 8));
  }

  @Test
  void raise_toALowerRevision_changesNothing() {
    StoreMeta meta = new StoreMeta(InMemoryStorageService.create());
    PruneSafePoint safePoint = safePoint(meta);
    safePoint.raise(ofAll(9), 10);
    safePoint.raise(ofAll(0), 10);

    assertThat(new SafePointTable(meta.storage()).read()).isEqualTo(ofAll(9));
    assertThat(registry.highestSafePoint()).isEqualTo(9);
  }
}
