package io.varve.mvcc.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.log.codec.VersionValueCodec;
import io.varve.model.Key;
import io.varve.model.StoreErrors;
import io.varve.model.Value;
import io.varve.storage.ColumnFamily;
import io.varve.storage.ForwardingStorageService;
import io.varve.storage.InMemoryStorageService;
import io.varve.storage.SstIngestion;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests for {@link CurrentRowReader}. */
@Timeout(60)
final class CurrentRowReaderTest {
  private static Key key(int number) {
    return Key.of("k" + (1000 + number));
  }

  /** Returns a reader of rows at the even keys, whose revisions are one above their numbers. */
  private static CurrentRowReader reader(Runnable beforeRead) {
    var storage = InMemoryStorageService.create();
    try (SstIngestion rows = storage.ingest(ColumnFamily.CURRENT)) {
      for (int i = 0; i < 1000; i += 2) {
        rows.put(
            CurrentRow.key(key(i)),
            CurrentRow.of(i + 1, VersionValueCodec.encode(Value.of("v"))).encode());
      }
      rows.commit();
    }
    return new CurrentRowReader(
        new ForwardingStorageService(storage) {
          @Override
          public List<byte @Nullable []> getAll(ColumnFamily family, List<byte[]> keys) {
            beforeRead.run();
            return super.getAll(family, keys);
          }
        });
  }

  @Test
  void slowDisk_getsSixteenReadsAtOnce_andEachKeyItsOwnRow() {
    var disk = new CompletableFuture<Void>();
    var started = new AtomicInteger();
    CurrentRowReader reader =
        reader(
            () -> {
              started.incrementAndGet();
              disk.join();
            });

    var reads = IntStream.range(0, 1000).mapToObj(i -> reader.read(key(i))).toList();
    await().until(() -> started.get() == 16);
    disk.complete(null);

    for (int i = 0; i < reads.size(); i++) {
      CurrentRow row = reads.get(i).join();
      assertThat(row == null ? 0 : row.revision()).isEqualTo(i % 2 == 0 ? i + 1 : 0);
    }
  }

  @Test
  void failedRead_isNoAbsentKey_andLaterReadsGoOn() {
    var failures = new AtomicInteger(40);
    RuntimeException damage = StoreErrors.corrupted("a block is damaged.", null);
    CurrentRowReader reader =
        reader(
            () -> {
              if (failures.getAndDecrement() > 0) {
                throw damage;
              }
            });

    for (int i = 0; i < 40; i++) {
      assertThatThrownBy(reader.read(key(0))::join).hasCause(damage);
    }
    assertThat(reader.read(key(0)).join()).isNotNull();
  }
}
