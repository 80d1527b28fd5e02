package io.varve.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.varve.log.Commit;
import io.varve.log.WriteSet;
import io.varve.memtable.PreparedWrites;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.StoreFailure;
import io.varve.model.api.ErrorCode;
import io.varve.model.history.Provenance;
import io.varve.mvcc.ManualClock;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;

/** Tests for {@link RevisionAllocator}. */
final class RevisionAllocatorTest {
  private static final PreparedWrites NOTHING = PreparedWrites.of(WriteSet.NONE, List.of(), 1);

  private static final int BLOCK = 4;

  private final ReentrantLock commitLock = new ReentrantLock();
  private final ManualClock clock = new ManualClock(10_000);
  private boolean failing;
  private long reserved;
  private final RevisionAllocator source =
      new RevisionAllocator(commitLock, this::reserveUpTo, clock, BLOCK);

  private void reserveUpTo(long ceiling) {
    if (failing) {
      throw StoreErrors.io("write", "no space", null);
    }
    reserved = ceiling;
  }

  @Test
  void next_neverExceedsTheReservedCeiling() {
    source.startAt(0, 0, 0);
    for (int revision = 1; revision <= 3 * BLOCK; revision++) {
      Commit commit = next();
      assertThat(commit.revision()).isEqualTo(revision);
      assertThat(commit.previous()).isEqualTo(revision - 1);
      assertThat(reserved).isGreaterThanOrEqualTo(revision);
    }
    assertThat(reserved).isEqualTo(3 * BLOCK);
  }

  @Test
  void next_ceilingCannotBeWritten() {
    source.startAt(0, 0, 0);
    failing = true;
    StoreFailure.expect(ErrorCode.STORAGE_IO, this::next);
    failing = false;

    assertThat(next().revision()).as("nothing was given out").isEqualTo(1);
  }

  @Test
  void next_withoutTheLock() {
    source.startAt(0, 0, 0);

    assertThatIllegalStateException().isThrownBy(() -> source.next(Provenance.NONE, NOTHING));
  }

  @Test
  void next_skipsLostRevisions() {
    source.startAt(16, 5, 0);

    Commit commit = next();

    assertThat(commit.revision()).isEqualTo(17);
    assertThat(commit.previous()).as("the log has no hole").isEqualTo(5);
    assertThat(source.lastCommitted()).isEqualTo(17);
  }

  @Test
  void next_afterTheMaximumRevision_throws() {
    source.startAt(Revision.MAX_VALUE - 1, 5, 0);

    assertThat(next().revision()).isEqualTo(Revision.MAX_VALUE);
    assertThatIllegalStateException().isThrownBy(this::next);
  }

  @Test
  void startAt_commitsAboveTheCeiling() {
    assertThatIllegalStateException().isThrownBy(() -> source.startAt(5, 6, 0));
  }

  @Test
  void next_clockStepsBack() {
    source.startAt(0, 0, 0);
    assertThat(next().timeMs()).isEqualTo(10_000);
    clock.set(9_000);
    assertThat(next().timeMs()).isEqualTo(10_000);
    assertThat(source.clockStepsBack()).as("a second is no step").isZero();
    clock.set(8_999);
    assertThat(next().timeMs()).isEqualTo(10_000);
    assertThat(source.clockStepsBack()).isEqualTo(1);
    clock.set(10_001);
    assertThat(next().timeMs()).isEqualTo(10_001);
  }

  @Test
  void next_clockBehindTheLastCommit_reusesTheLastCommitTime() {
    source.startAt(3, 3, 50_000);

    assertThat(next().timeMs()).isEqualTo(50_000);
    assertThat(source.clockStepsBack()).isEqualTo(1);
  }

  @Test
  void close_releasesUnusedRevisions() {
    source.startAt(0, 0, 0);
    next();
    next();
    source.close();

    assertThat(reserved).isEqualTo(2);
  }

  @Test
  void close_withoutAllocations_writesNothing() {
    source.startAt(16, 5, 0);
    failing = true;
    source.close();

    assertThat(reserved).as("nothing to write").isZero();
  }

  private Commit next() {
    commitLock.lock();
    try {
      Commit commit = source.next(Provenance.NONE, NOTHING);
      source.committed(commit);
      return commit;
    } finally {
      commitLock.unlock();
    }
  }
}
