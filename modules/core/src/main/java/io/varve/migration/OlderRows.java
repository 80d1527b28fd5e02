package io.varve.migration;

import static java.util.Objects.requireNonNullElse;

import io.varve.log.LogRecord;
import io.varve.log.codec.RetentionCodec;
import io.varve.model.IdempotencyId;
import io.varve.model.history.Retention;
import io.varve.model.history.RetentionState;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.idempotency.CommittedIdempotencyRecord;
import io.varve.mvcc.idempotency.IdempotencyRowCodec;
import io.varve.mvcc.mirror.MirroredRangeTable;
import io.varve.mvcc.prune.RetentionTable;
import io.varve.mvcc.schema.LostRevisionTable;
import io.varve.mvcc.schema.StoreFormat;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.mvcc.table.MetaRow;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageBatch;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;

/**
 * The steps that change single rows of {@code meta}. Each method returns the batch to write, which
 * is empty if the store does not need the step.
 */
final class OlderRows {
  private OlderRows() {}

  /**
   * Up to Varve 0.5.0, a flush stored the records of kinds 04 and 06 in the rows {@code retention}
   * and {@code group-floor}, which the row {@code retention-state} overrides.
   */
  static StorageBatch retention(OlderStore store) {
    byte[] ofAll = store.row("retention");
    byte[] floor = store.row("group-floor");
    if (ofAll == null && floor == null) {
      return new StorageBatch();
    }
    RetentionState state = RetentionTable.read(store.storage());
    if (store.row("retention-state") == null) {
      if (ofAll != null) {
        state = new LogRecord.RetentionChange(0, 0, 0, decodeRetention(ofAll)).applyTo(state);
      }
      long upTo = VersionedKeyCodec.revisionOf(floor);
      state = new LogRecord.SafePointChange(0, 0, 0, upTo).applyTo(state);
    }
    return OlderStore.put("retention-state", RetentionCodec.encode(state))
        .delete(ColumnFamily.META, new MetaRow("retention").key())
        .delete(ColumnFamily.META, new MetaRow("group-floor").key());
  }

  private static Retention decodeRetention(byte[] row) {
    var kind = new MetaRow("retention");
    ByteBuffer fields = kind.fields(row, Integer.BYTES + Long.BYTES);
    return kind.validated(
        () -> new Retention(fields.getInt(), Duration.ofMillis(fields.getLong())));
  }

  /** Varve 0.2.0 kept the mirrored ranges in an idempotency record that never expires. */
  static StorageBatch mirroredRanges(OlderStore store) {
    byte[] prefix = new MetaRow("outcome/").key();
    ByteBuffer key = ByteBuffer.allocate(prefix.length + IdempotencyId.BYTES).put(prefix);
    MirroredRangeTable.RECORD_ID.write(key);
    byte[] row = store.storage().get(ColumnFamily.META, key.array());
    if (row == null || store.row("mirrored-ranges") != null) {
      return new StorageBatch();
    }
    CommittedIdempotencyRecord stored =
        IdempotencyRowCodec.decodeRow(MirroredRangeTable.RECORD_ID, row);
    var lost = new LostRevisionTable(store.storage(), store.clock());
    boolean isLost = lost.ranges().stream().anyMatch(range -> range.contains(stored.revision()));
    return OlderStore.put("mirrored-ranges", isLost ? new byte[0] : stored.record().content());
  }

  /**
   * Varve 0.3.0 adds and removes idempotency records without updating the row {@code
   * outcome-accounts}, whose copy of {@code outcome-total} then differs. Without the row, counting
   * starts again with the next flush.
   */
  static StorageBatch accounts(OlderStore store) {
    byte[] accounts = store.row("outcome-accounts");
    byte[] total = requireNonNullElse(store.row("outcome-total"), new byte[2 * Long.BYTES]);
    return accounts == null || Arrays.equals(Arrays.copyOf(accounts, total.length), total)
        ? new StorageBatch()
        : OlderStore.delete("outcome-accounts");
  }

  /**
   * A standalone store may write every kind of record at once. A cluster raises the format when all
   * its members can read it, and a copy waits until it is opened as a store.
   */
  static StorageBatch newestFormat(OlderStore store) {
    MvccSettings settings = store.settings();
    return settings == null
        ? new StorageBatch()
        : store.raiseFormatTo(StoreFormat.lowest(settings.logs().replication() != null));
  }
}
