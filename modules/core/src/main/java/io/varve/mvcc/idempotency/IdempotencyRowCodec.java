package io.varve.mvcc.idempotency;

import static io.varve.log.codec.IdempotencyRecordCodec.checkedAccount;
import static io.varve.log.codec.IdempotencyRecordCodec.checkedKeep;

import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import java.nio.ByteBuffer;

/**
 * The row of an idempotency record. Integers are big-endian, and the field in brackets is left out
 * if the record names no account.
 *
 * <pre>
 * | revision, 8 bytes | time in ms since 1970, 8 | [minus account, 8] | ms to keep it, 8 | content |
 * </pre>
 */
public final class IdempotencyRowCodec {
  private static final int ROW_HEAD_BYTES = 3 * Long.BYTES;

  private IdempotencyRowCodec() {}

  public static int rowBytes(IdempotencyRecord stored) {
    return ROW_HEAD_BYTES + (stored.account() == 0 ? 0 : Long.BYTES) + stored.content().length;
  }

  public static byte[] encodeRow(CommittedIdempotencyRecord stored) {
    IdempotencyRecord record = stored.record();
    ByteBuffer row =
        ByteBuffer.allocate(rowBytes(record)).putLong(stored.revision()).putLong(stored.timeMs());
    if (record.account() != 0) {
      row.putLong(-record.account());
    }
    return row.putLong(record.keepMs()).put(record.content()).array();
  }

  /**
   * Reads an idempotency record from its row. Throws {@code STORAGE_CORRUPTED} if the row is too
   * short or invalid.
   */
  public static CommittedIdempotencyRecord decodeRow(IdempotencyId id, byte[] row) {
    if (row.length < ROW_HEAD_BYTES) {
      throw StoreErrors.corrupted(
          "the row of an idempotency record is truncated to " + row.length + " bytes.", null);
    }
    ByteBuffer fields = ByteBuffer.wrap(row);
    long revision = fields.getLong();
    long timeMs = fields.getLong();
    long third = fields.getLong();
    long account = third < 0 && fields.remaining() >= Long.BYTES ? checkedAccount(-third) : 0;
    long keepMs = checkedKeep(account == 0 ? third : fields.getLong());
    if (revision < 1 || revision > Revision.MAX_VALUE) {
      throw StoreErrors.corrupted(
          "the row of an idempotency record has the invalid revision " + revision + ".", null);
    }
    byte[] content = new byte[fields.remaining()];
    fields.get(content);
    return new CommittedIdempotencyRecord(
        new IdempotencyRecord(id, keepMs, account, content), revision, timeMs);
  }
}
