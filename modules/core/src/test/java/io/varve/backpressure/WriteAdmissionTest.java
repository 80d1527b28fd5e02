package io.varve.backpressure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.backpressure.WriteAdmission.Admitted;
import io.varve.backpressure.WriteAdmission.Policy;
import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.LimitErrors;
import io.varve.model.StoreFailure;
import io.varve.model.Value;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.mvcc.MvccSettings;
import io.varve.storage.InMemoryStorageService;
import io.varve.txn.ReadPoint;
import io.varve.txn.StoreTransactionManager;
import io.varve.txn.TransactionFixture;
import io.varve.txn.TransactionSettings;
import io.varve.txn.WriteView;
import io.varve.txn.bulk.AdaptiveBatchWriter;
import io.varve.txn.event.TransactionListener;
import io.varve.txn.options.TransactionOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that every write path checks {@link WriteAdmission}. */
final class WriteAdmissionTest {
  private static final Key KEY = Key.of("k");
  private static final Value VALUE = Value.of("v");

  @TempDir private Path directory;
  private final WriteAdmission admission = new WriteAdmission();
  private StoreTransactionManager manager;

  @BeforeEach
  void open() {
    manager =
        StoreTransactionManager.start(
            TransactionFixture.store(
                InMemoryStorageService.create(), MvccSettings.defaults(directory)),
            TransactionSettings.DEFAULTS,
            System::nanoTime,
            admission,
            TransactionListener.NONE);
  }

  @AfterEach
  void close() {
    manager.close();
  }

  private void admit(Admitted admitted) {
    admission.setPolicy(new Policy(admitted, () -> LimitErrors.diskFull(1, 2, 3)), Long.MAX_VALUE);
  }

  private void write(Consumer<WriteView> work) {
    manager.execute(
        TransactionOptions.DEFAULTS,
        view -> {
          work.accept(view);
          return true;
        });
  }

  private void refuses(Runnable write) {
    StoreFailure.expect(ErrorCode.DISK_FULL, write::run);
  }

  private void bulk(Consumer<AdaptiveBatchWriter> lines) {
    AdaptiveBatchWriter writer = manager.bulkWriter(0, null, null, _ -> {});
    lines.accept(writer);
    writer.finish();
  }

  private void keepIdempotencyRecord() {
    manager.execute(
        TransactionOptions.DEFAULTS,
        _ -> true,
        _ ->
            List.of(
                IdempotencyRecord.of(
                    IdempotencyId.of("t", "1"), Duration.ofHours(1), new byte[1])));
  }

  @Test
  void bulkLoad_beginsDuringAStallAndWaitsForItsEnd() {
    AtomicInteger refusals = new AtomicInteger();
    Supplier<StoreException> refusal =
        () -> {
          if (refusals.incrementAndGet() == 3) {
            admission.setPolicy(Policy.OPEN, Long.MAX_VALUE);
          }
          return LimitErrors.compactionBehind(1, 2, 3);
        };
    admission.setPolicy(new Policy(Admitted.NONE, refusal), Long.MAX_VALUE);

    manager.requireWritable();
    bulk(writer -> writer.put(KEY, VALUE));

    assertThat(refusals).hasValue(3);
    assertThat(manager.history(KEY, 10)).hasSize(1);
  }

  @Test
  void deletes_areAdmitted_wherePutsAreNot() {
    write(view -> view.put(KEY, VALUE));
    admit(Admitted.DELETES);
    refuses(() -> write(view -> view.put(KEY, VALUE)));
    refuses(
        () ->
            write(
                view -> {
                  view.delete(KEY);
                  view.put(Key.of("other"), VALUE);
                }));
    refuses(
        () ->
            write(
                view -> {
                  view.deleteRange(KeyRange.ALL);
                  view.put(KEY, VALUE);
                }));
    refuses(() -> bulk(lines -> lines.put(KEY, VALUE)));
    write(view -> view.deleteRange(KeyRange.single(KEY)));
    write(view -> view.delete(KEY));
    bulk(lines -> lines.delete(KEY));
    keepIdempotencyRecord();
    manager.requireWritable();
    assertThat(manager.<Boolean>read(ReadPoint.LATEST, view -> view.get(KEY) == null)).isTrue();
  }

  @Test
  void policyNone_refusesAllWrites_andAllowsReads() {
    write(view -> view.put(KEY, VALUE));
    admit(Admitted.NONE);
    refuses(() -> write(view -> view.put(KEY, VALUE)));
    refuses(() -> write(view -> view.delete(KEY)));
    refuses(() -> bulk(lines -> lines.delete(KEY)));
    refuses(this::keepIdempotencyRecord);
    refuses(manager::requireWritable);
    write(view -> view.get(KEY)); // a transaction that only reads is none of its business
    assertThat(manager.history(KEY, 10)).hasSize(1);

    admission.setPolicy(Policy.OPEN, Long.MAX_VALUE);
    write(view -> view.delete(KEY));
  }

  /** An owner of a range orders its commits under a lock, and waits for them outside that lock. */
  @Test
  void throttledWriter_sleepsAfterItsCommit() {
    admission.setMaxBytesPerSecond(1);
    AtomicInteger acknowledged = new AtomicInteger();
    Runnable repeat =
        () -> {
          while (!Thread.currentThread().isInterrupted()) {
            write(view -> view.put(KEY, VALUE));
            acknowledged.incrementAndGet();
          }
        };
    Thread writer = Thread.ofPlatform().start(repeat);
    try {
      await()
          .until(() -> isSleeping(writer) && manager.history(KEY, 99).size() > acknowledged.get());
    } finally {
      writer.interrupt();
      await().until(() -> !writer.isAlive());
    }
  }

  private static boolean isSleeping(Thread thread) {
    return Stream.of(thread.getStackTrace())
        .anyMatch(frame -> frame.getMethodName().equals("sleep"));
  }

  /** A fast writer must not fill the disk between two looks at it. */
  @Test
  void writesWithoutCapacity_waitForTheNextPolicy() throws Exception {
    admission.setPolicy(Policy.OPEN, 1);
    write(view -> view.put(KEY, VALUE)); // the first is admitted, however large

    FutureTask<Void> second =
        new FutureTask<>(() -> write(view -> view.put(Key.of("second"), VALUE)), null);
    Thread writer = Thread.ofPlatform().start(second);
    await().until(() -> writer.getState() == Thread.State.TIMED_WAITING);
    assertThat(manager.history(Key.of("second"), 10)).isEmpty();

    admit(Admitted.DELETES);
    assertThatThrownBy(second::get).cause().hasMessageContaining("must stay free");
    write(view -> view.delete(KEY));
    admission.setPolicy(Policy.OPEN, 1);
    write(view -> view.put(Key.of("second"), VALUE));
  }

  @Test
  void whileOnlyDeletesAreAdmitted_locksAndQueuesWriteFromABoundedReserve() {
    var full = new WriteAdmission();
    full.setPolicy(
        new WriteAdmission.Policy(
            WriteAdmission.Admitted.DELETES, () -> LimitErrors.storeFull(9, 9, 8)),
        1_200);
    var claim = new WriteAdmission.Coordination(12, true);
    var acknowledgment = new WriteAdmission.Coordination(0, true);
    var addition = new WriteAdmission.Coordination(12, false);
    Write data = new Write(Key.of("result"), Value.of("v"));

    assertThatThrownBy(() -> full.admit(WriteSet.NONE, addition))
        .hasMessageContaining("max-store-bytes");
    full.admit(WriteSet.NONE, claim);
    full.admit(WriteSet.of(List.of(data)), acknowledgment);

    assertThatThrownBy(() -> full.admit(WriteSet.NONE, claim))
        .hasMessageContaining("max-store-bytes");
    full.admit(WriteSet.NONE, acknowledgment);
  }
}
