package io.varve.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.backpressure.WriteAdmission;
import io.varve.log.Write;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.StoreErrors;
import io.varve.model.Value;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.ownership.OwnedRange;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.MvccStoreFactory;
import io.varve.mvcc.StoreCommits;
import io.varve.mvcc.read.Snapshot;
import io.varve.storage.ColumnFamily;
import io.varve.storage.ForwardingStorageService;
import io.varve.storage.InMemoryStorageService;
import io.varve.storage.StorageRow;
import io.varve.txn.event.TransactionListener;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests for {@link ExpiredKeyDeleter}. */
@Timeout(60)
final class ExpiredKeyDeleterTest {
  @TempDir private Path directory;
  private final WriteAdmission admission = new WriteAdmission();
  private final AtomicInteger valuesRead = new AtomicInteger();
  private final AtomicLong nanos = new AtomicLong();

  /** How much time passes with each look at the clock of transactions. */
  private volatile long tickNanos;

  private MvccStore store;
  private StoreTransactionManager manager;
  private ExpiredKeyDeleter expiry;

  @BeforeEach
  void open() {
    var storage =
        new ForwardingStorageService(InMemoryStorageService.create()) {
          @Override
          public @Nullable StorageRow first(ColumnFamily family, byte[] from, byte[] to) {
            valuesRead.incrementAndGet();
            return super.first(family, from, to);
          }
        };
    store =
        MvccStoreFactory.open(
            storage,
            MvccSettings.defaults(directory),
            InstantSource.system(),
            TestManager.ID,
            MvccListener.NONE);
    manager =
        StoreTransactionManager.start(
            store,
            TransactionSettings.DEFAULTS,
            () -> nanos.addAndGet(tickNanos),
            admission,
            TransactionListener.NONE);
    expiry = new ExpiredKeyDeleter(store, manager);
  }

  @AfterEach
  void close() {
    manager.close();
  }

  private void putExpired(String prefix, int keys, int valueBytes, long expiresAtMs) {
    Value value = Value.wrap(new byte[valueBytes], null).expiringAt(expiresAtMs);
    var _ =
        StoreCommits.commit(
            store,
            IntStream.range(0, keys)
                .mapToObj(i -> new Write(Key.of(prefix + i), value))
                .toArray(Write[]::new));
    var _ = store.flush();
  }

  private int expireAll() {
    int deleted = expiry.expireOverdue();
    while (expiry.isBehind()) {
      deleted += expiry.expireOverdue();
    }
    return deleted;
  }

  private long storedKeys() {
    try (Snapshot now = store.snapshot()) {
      return now.count(KeyRange.ALL, Long.MAX_VALUE).keys();
    }
  }

  @Test
  void valuesTooLargeForTheCache_areNotRead_andReplacedKeysStay() {
    putExpired("k", 12, 200 << 10, 1);
    var _ = StoreCommits.commit(store, new Write(Key.of("k3"), Value.of("flushed")));
    var _ = store.flush();
    var _ = StoreCommits.commit(store, new Write(Key.of("k4"), Value.of("unflushed")));
    valuesRead.set(0);

    assertThat(expireAll()).isEqualTo(10);

    assertThat(valuesRead).hasValue(0);
    assertThat(storedKeys()).isEqualTo(2);
    assertThat(expiry.failure()).isNull();
  }

  @Test
  void stepThatTimesOut_isHalved_andCountsAsAFailure() {
    putExpired("k", 200, 1, 1);
    tickNanos = Duration.ofMillis(200).toNanos();

    assertThat(expireAll()).isEqualTo(200);

    assertThat(expiry.failure()).returns(ErrorCode.TRANSACTION_EXPIRED, StoreException::code);
  }

  @Test
  void undeletableKeys_countAsAFailure_andDoNotBlockOtherKeys() {
    putExpired("chain/", 3, 1, 1);
    putExpired("k", 5, 1, 2);
    admission.reserve(OwnedRange.ofChain(Key.of("chain/")));

    assertThat(expireAll()).isEqualTo(5);

    assertThat(expiry.failure()).returns(ErrorCode.RANGE_IS_RESERVED, StoreException::code);
  }

  @Test
  void storeThatRefusesWrites_failsTheRun() {
    putExpired("k", 1, 1, 1);
    var refusal = StoreErrors.unavailable("No writes.");
    admission.setPolicy(new WriteAdmission.Policy(WriteAdmission.Admitted.NONE, () -> refusal), 0);

    assertThatThrownBy(expiry::expireOverdue).isSameAs(refusal);
  }

  @Test
  void newKey_withAnExpiryBeforeAllProcessedExpiries_isDeleted() {
    putExpired("late", 2, 1, 1_000);
    assertThat(expireAll()).isEqualTo(2);

    putExpired("early", 2, 1, 1);

    assertThat(expireAll()).isEqualTo(2);
  }
}
