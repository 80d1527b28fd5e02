package io.varve.commit;

import static io.varve.log.codec.TestCommits.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.LogRetention;
import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.log.segment.ControlledLogs;
import io.varve.memtable.MemTableLimits;
import io.varve.model.Revision;
import io.varve.model.StoreFailure;
import io.varve.model.StoreId;
import io.varve.model.api.Durability;
import io.varve.model.api.ErrorCode;
import io.varve.model.history.Provenance;
import io.varve.model.history.RetentionPolicy;
import io.varve.mvcc.ManualClock;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.MvccStoreFactory;
import io.varve.mvcc.StoreCommits;
import io.varve.mvcc.recovery.CommitLogOptions;
import io.varve.storage.InMemoryStorageService;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests for {@link CommitPipeline} in a store whose log the test holds up. */
@NullMarked
@Timeout(60)
final class CommitPipelineTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final long SEGMENT_BYTES = 16 << 10;

  @TempDir Path directory;

  private final ControlledLogs logs = new ControlledLogs();
  private @Nullable MvccStore store;

  @BeforeEach
  void open() {
    MvccSettings settings =
        MvccSettings.defaults(directory)
            .with(Durability.SYNC_ON_COMMIT)
            .with(new MemTableLimits(16 << 20, 1_000_000, 64 << 20))
            .withCacheMaxBytes(1 << 20)
            .with(RetentionPolicy.DEFAULTS)
            .with(new LogRetention(Duration.ofHours(1), 1L << 30))
            .withRevisionBlock(16)
            .with(new CommitLogOptions(logs, SEGMENT_BYTES));
    store =
        MvccStoreFactory.open(
            InMemoryStorageService.create(),
            settings,
            new ManualClock(1_000),
            StoreId.of(1),
            MvccListener.NONE);
  }

  @AfterEach
  void close() {
    logs.open();
    store().close();
  }

  /** Those that come while the log is busy are written together, and each is seen in its turn. */
  @Test
  void commit_waitersShareAWrite() throws Exception {
    logs.shut();
    List<CommitTicket> tickets = new ArrayList<>();
    tickets.add(StoreCommits.order(store(), put("a", "1")));
    logs.awaitArrival();
    for (int i = 2; i <= 5; i++) {
      tickets.add(StoreCommits.order(store(), put("a", "" + i)));
    }
    assertThat(pipeline().pending()).isEqualTo(5);
    assertThat(pipeline().lastOrdered()).isEqualTo(5);
    assertThat(store().visible()).isEqualTo(Revision.ZERO);
    logs.open();

    for (CommitTicket ticket : tickets) {
      assertThat(ticket.await()).isTrue();
    }
    assertThat(store().visible()).isEqualTo(new Revision(5));
    assertThat(pipeline().pending()).isZero();
    assertThat(logs.written()).containsExactly(List.of(1L), List.of(2L, 3L, 4L, 5L));
  }

  @Test
  void commit_vetoedByItsCallback_isNotOrdered() throws Exception {
    List<String> settled = new ArrayList<>();
    CommitCallbacks refusing =
        new CommitCallbacks() {
          @Override
          public boolean mayBeOrdered() {
            return false;
          }

          @Override
          public void settled() {
            settled.add("settled");
          }
        };
    var writes = pipeline().prepare(WriteSet.of(List.of(put("a", "1"))), List.of());

    assertThat(pipeline().commit(Provenance.NONE, writes, refusing, TIMEOUT)).isNull();

    assertThat(settled).as("it was never ordered").isEmpty();
    assertThat(pipeline().lastOrdered()).isZero();
    assertThat(StoreCommits.commit(store(), put("a", "1"))).isEqualTo(1);
  }

  /** A commit of many small writes needs the bytes that it takes, and no larger file for them. */
  @Test
  void commit_ofManySmallWrites_needsNoLargerSegment() throws Exception {
    List<Write> writes = new ArrayList<>();
    for (int i = 1000; i < 1400; i++) {
      writes.add(put("" + i, "v"));
    }

    StoreCommits.commit(store(), writes.toArray(Write[]::new));

    assertThat(store().status().logBytes()).isLessThanOrEqualTo(2 * SEGMENT_BYTES);
  }

  /** Whoever waits too long hears that the outcome is not known; the commit continues. */
  @Test
  void endRound_timesOutOverdueCommits() throws Exception {
    logs.shut();
    CommitTicket first = StoreCommits.order(store(), put("a", "1"));
    logs.awaitArrival();
    pipeline().endRound();
    CommitTicket second = StoreCommits.order(store(), put("a", "2"));
    for (int round = 1; round < CommitPipeline.ROUNDS_TO_WAIT; round++) {
      pipeline().endRound();
    }
    assertThat(pipeline().isStuck()).isFalse();

    pipeline().endRound();

    assertThat(pipeline().isStuck()).isTrue();
    assertThat(first.await()).isFalse();
    assertThat(first.cause()).as("nothing has failed").isNull();
    logs.open();
    assertThat(second.await()).isTrue();
    assertThat(pipeline().isStuck()).isFalse();
    assertThat(store().visible()).isEqualTo(new Revision(2));
  }

  /** All who wait for the log hear of its failure, in order, and nothing of theirs is seen. */
  @Test
  void commit_logFailure_failsEveryWaitingCommit() throws Exception {
    logs.shut();
    CommitTicket first = StoreCommits.order(store(), put("a", "1"));
    logs.awaitArrival();
    CommitTicket second = StoreCommits.order(store(), put("a", "2"));
    logs.failWrites();
    logs.open();

    assertThat(first.await()).isFalse();
    assertThat(second.await()).isFalse();
    assertThat(second.cause()).isNotNull();
    assertThat(pipeline().pending()).isZero();
    assertThat(store().visible()).isEqualTo(Revision.ZERO);
    StoreFailure.expect(ErrorCode.STORE_UNAVAILABLE, pipeline()::requireWritable);
    pipeline().awaitSettled(); // does not wait for what never comes
  }

  private CommitPipeline pipeline() {
    return store().commits();
  }

  private MvccStore store() {
    assertThat(store).isNotNull();
    return store;
  }
}
