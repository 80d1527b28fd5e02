package io.varve.mvcc.idempotency;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.mvcc.ManualClock;
import io.varve.mvcc.table.MetaRow;
import io.varve.storage.ColumnFamily;
import io.varve.storage.ForwardingStorageService;
import io.varve.storage.InMemoryStorageService;
import io.varve.storage.MeteredIterator;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A flush waits for a step of the expiry in {@link IdempotencyTable}, so steps must be short. */
final class IdempotencyExpiryTest {
  private static final int CONTENT_BYTES = 1 << 20;
  private static final int RECORDS = (int) (MeteredIterator.MAX_STEP_BYTES / CONTENT_BYTES) + 2;
  private static final long END_MS = 1_000;

  private final StorageService disk = InMemoryStorageService.create();
  private int steps;

  @Test
  void expireOverdue_endsAStepByTheBytesOfItsRows() {
    writeRecords();
    StorageService counting =
        new ForwardingStorageService(disk) {
          @Override
          public void write(StorageBatch rows) {
            steps++;
            super.write(rows);
          }
        };
    var clock = new ManualClock(END_MS);
    var table = new IdempotencyTable(counting, clock, clock, List::of);

    assertThat(table.expireOverdue()).isEqualTo(RECORDS);

    assertThat(steps).isEqualTo(2);
    assertThat(table.count()).isZero();
    assertThat(table.bytes()).isZero();
  }

  private void writeRecords() {
    StorageBatch rows = new StorageBatch();
    byte[] endPrefix = new MetaRow("outcome-end/").key(END_MS);
    long bytes = 0;
    for (int i = 0; i < RECORDS; i++) {
      var id = new IdempotencyId(0, i);
      var record = new IdempotencyRecord(id, END_MS, new byte[CONTENT_BYTES]);
      byte[] row = IdempotencyRowCodec.encodeRow(new CommittedIdempotencyRecord(record, 1, 0));
      rows.put(ColumnFamily.META, key(new MetaRow("outcome/").key(), id), row);
      rows.put(ColumnFamily.META, key(endPrefix, id), MetaRow.longs(row.length));
      bytes += row.length;
    }
    rows.put(ColumnFamily.META, new MetaRow("outcome-total").key(), MetaRow.longs(RECORDS, bytes));
    disk.write(rows);
  }

  private static byte[] key(byte[] prefix, IdempotencyId id) {
    ByteBuffer key = ByteBuffer.allocate(prefix.length + IdempotencyId.BYTES).put(prefix);
    id.write(key);
    return key.array();
  }
}
