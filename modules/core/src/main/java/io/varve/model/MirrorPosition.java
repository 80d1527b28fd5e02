package io.varve.model;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The position of a mirror in the history of its source store. It is stored as an idempotency
 * record of the commit that advances the mirror, so a crash preserves both or neither.
 *
 * <pre>
 * store id, 8 bytes | revision, 8 | time in ms since 1970, 8 | flags, 1: 01 whole | origins, 8 each
 * </pre>
 *
 * @param storeId the source store
 * @param revision the source revision up to which all changes are applied; 0 during the first copy
 * @param timeMs when the source committed that revision, in milliseconds since 1970; 0 if not known
 * @param whole whether the range has exactly the state of that revision; false while it is being
 *     copied
 * @param origins the stores through which the data has passed, to detect cycles
 */
public record MirrorPosition(
    StoreId storeId, long revision, long timeMs, boolean whole, List<StoreId> origins) {
  /**
   * The first half of the id of every mirror position. The ids of other idempotency records have a
   * part of a hash in that place.
   */
  private static final long ID_PREFIX = 0x5641_5256_5359_4E43L;

  /** How long positions are retained. */
  public static final Duration FOREVER = Duration.ofMillis(Long.MAX_VALUE);

  /**
   * A shared array, so that two records that {@link #cleared} returns for the same mirror are
   * equal.
   */
  private static final byte[] CLEARED = {};

  private static final int HEAD_BYTES = 3 * Long.BYTES + 1;

  public MirrorPosition {
    origins = List.copyOf(origins);
  }

  /** The id under which the position of the mirror {@code name} is stored. */
  public static IdempotencyId idOf(String name) {
    CRC32C first = new CRC32C();
    CRC32C second = new CRC32C();
    first.update(name.getBytes(StandardCharsets.UTF_8));
    second.update(name.getBytes(StandardCharsets.UTF_16BE));
    return new IdempotencyId(ID_PREFIX, first.getValue() << Integer.SIZE | second.getValue());
  }

  /** Encodes this position as the idempotency record of the mirror {@code name}. */
  public IdempotencyRecord toRecord(String name) {
    ByteBuffer content =
        ByteBuffer.allocate(HEAD_BYTES + Long.BYTES * origins.size())
            .putLong(storeId.bits())
            .putLong(revision)
            .putLong(timeMs)
            .put((byte) (whole ? 1 : 0));
    origins.forEach(origin -> content.putLong(origin.bits()));
    return IdempotencyRecord.of(idOf(name), FOREVER, content.array());
  }

  /** Returns the record that clears the position of the mirror {@code name}. */
  public static IdempotencyRecord cleared(String name) {
    return IdempotencyRecord.of(idOf(name), FOREVER, CLEARED);
  }

  /** Decodes the position in an idempotency record, or returns null if it holds none. */
  public static @Nullable MirrorPosition of(IdempotencyRecord record) {
    ByteBuffer content = ByteBuffer.wrap(record.content());
    if (record.id().high() != ID_PREFIX || content.remaining() < HEAD_BYTES) {
      return null;
    }
    StoreId storeId = StoreId.of(content.getLong());
    long revision = content.getLong();
    long timeMs = content.getLong();
    boolean whole = content.get() == 1;
    List<StoreId> origins = new ArrayList<>();
    while (content.remaining() >= Long.BYTES) {
      origins.add(StoreId.of(content.getLong()));
    }
    return new MirrorPosition(storeId, revision, timeMs, whole, origins);
  }
}
