package io.varve.mvcc.schema;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.varve.log.Commit;
import io.varve.log.LogIdentity;
import io.varve.log.LogRecord;
import io.varve.log.codec.MirroredRangeCodec;
import io.varve.log.codec.RetentionCodec;
import io.varve.model.KeyRange;
import io.varve.model.MirroredRange;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.model.history.Hold;
import io.varve.model.history.RetentionPolicy;
import io.varve.model.history.RetentionState;
import io.varve.model.history.SafePoints;
import io.varve.model.status.LostRevisions;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The rows of the {@code meta} column family. Names are ASCII; integers are big-endian.
 *
 * <pre>
 * format                              | version, 4 bytes |
 * store-id                            | 16 hexadecimal digits, ASCII |
 * lineage-id                          | the store-id before the first restore; none before that |
 * restored                            | revision of the last restore, 8 bytes; none before that |
 * ceiling                             | highest reserved revision, 8 bytes | 1 if commits become
 *                                       visible before they are durable, else 0; 1 byte |
 * pruned-to                           | highest safe point, 8 bytes |
 * safe-points                         | safe points of RetentionCodec |
 * secret                              | bytes that only this store knows |
 * retention-state                     | state of RetentionCodec |
 * mirrored-ranges                     | ranges of MirroredRangeCodec |
 * prune-order                         | see {@code OneTimePrune} |
 * log                                 | id of the log, 8 bytes | 1 if it exists, else 0; 1 byte |
 * replaced-log                        | name of a log that is to be deleted, ASCII |
 * group-position                      | position of the store in the Raft log, see {@code Replica} |
 * </pre>
 *
 * <p>The rows of idempotency records belong to {@link IdempotencyTable}, those of holds to {@link
 * HoldCodec}, those of commit times to {@link TimeIndex}, those of authors to {@link AuthorTable},
 * and those of lost revisions to {@link LostRevisionTable}.
 *
 * <p>Every write is synced. Thread-safe: it keeps no state of its own.
 */
public record StoreMeta(StorageService storage) {
  private static final byte[] STORE_ID_KEY = ascii("store-id");
  private static final byte[] LINEAGE_ID_KEY = ascii("lineage-id");
  private static final byte[] RESTORED_KEY = ascii("restored");
  private static final byte[] SECRET_KEY = ascii("secret");
  private static final byte[] CEILING_KEY = ascii("ceiling");
  private static final byte[] PRUNED_TO_KEY = ascii("pruned-to");
  private static final byte[] SAFE_POINTS_KEY = ascii("safe-points");
  private static final byte[] RETENTION_STATE_KEY = ascii("retention-state");
  private static final byte[] PRUNE_ORDER_KEY = ascii("prune-order");

  private static final byte[] MIRRORED_RANGES_KEY = ascii("mirrored-ranges");
  private static final byte[] LOG_KEY = ascii("log");
  private static final byte[] REPLACED_LOG_KEY = ascii("replaced-log");

  private static final byte[] POSITION_KEY = ascii("group-position");

  /**
   * The highest revision that may have been assigned.
   *
   * @param revision the ceiling
   * @param visibleEarly whether commits below it may have been seen before they were durable
   */
  public record Ceiling(long revision, boolean visibleEarly) {}

  /**
   * The log of a store.
   *
   * @param id its id; each log that takes the place of another has the next id
   * @param isCreated whether the log exists; if not, the log is created before the first commit
   */
  public record LogRow(long id, boolean isCreated) {
    private static final LogRow FIRST = new LogRow(1, false);
  }

  /**
   * Creates the rows of a new store, or checks the rows of an existing store. Returns the store id.
   */
  public StoreId openOrCreate(StoreId idOfNewStore, int formatOfNewStore) {
    byte[] format = get(StoreFormat.key());
    byte[] id = get(STORE_ID_KEY);
    if (format == null && id == null) {
      StorageBatch rows = new StorageBatch();
      put(rows, StoreFormat.key(), StoreFormat.row(formatOfNewStore));
      put(rows, STORE_ID_KEY, ascii(idOfNewStore.text()));
      write(rows);
      return idOfNewStore;
    }
    if (id == null) {
      throw damaged("store-id", null);
    }
    return storeId(id);
  }

  /** The id of the store; null before {@link #openOrCreate} has created it. */
  public @Nullable StoreId storeId() {
    byte[] id = get(STORE_ID_KEY);
    return id == null ? null : storeId(id);
  }

  /** The id that the store had at first, which restores do not change. */
  public StoreId lineageId() {
    byte[] first = get(LINEAGE_ID_KEY);
    return storeId(first == null ? Objects.requireNonNull(get(STORE_ID_KEY)) : first);
  }

  /** The revision that the last restore brought back, or null if the store was never restored. */
  public @Nullable Revision restoredRevision() {
    byte[] row = get(RESTORED_KEY);
    return row == null ? null : revision("restored", fields("restored", row, Long.BYTES).getLong());
  }

  private static StoreId storeId(byte[] row) {
    return validated("store-id", () -> new StoreId(new String(row, StandardCharsets.US_ASCII)));
  }

  int format() {
    return StoreFormat.versionIn(get(StoreFormat.key()));
  }

  void writeFormat(int version) {
    write(put(new StorageBatch(), StoreFormat.key(), StoreFormat.row(version)));
  }

  /** Writes a row again as it is, to check that writes succeed. */
  public void probe() {
    writeFormat(format());
  }

  public LogRow log() {
    byte[] row = get(LOG_KEY);
    if (row == null) {
      return LogRow.FIRST;
    }
    ByteBuffer fields = fields("log", row, Long.BYTES + 1);
    return new LogRow(fields.getLong(), fields.get() == 1);
  }

  private static StorageBatch putLog(StorageBatch rows, LogRow log) {
    ByteBuffer row = ByteBuffer.allocate(Long.BYTES + 1).putLong(log.id());
    return put(rows, LOG_KEY, row.put((byte) (log.isCreated() ? 1 : 0)).array());
  }

  /** The name of the directory of the log, or null if there is none yet. */
  public @Nullable String logName() {
    byte[] id = get(STORE_ID_KEY);
    LogRow log = log();
    return id == null || !log.isCreated()
        ? null
        : new LogIdentity(storeId(id), log.id()).directoryName();
  }

  /** Notes that the log is on stable storage. */
  public void markLogCreated(LogRow log) {
    write(putLog(new StorageBatch(), new LogRow(log.id(), true)));
  }

  /** Replaces a missing log with a new log, which is still to be created. */
  public LogRow replaceLog(LogRow missing) {
    LogRow next = new LogRow(missing.id() + 1, false);
    write(putLog(new StorageBatch(), next));
    return next;
  }

  /** The name of a log that this store does not need any more, or null. */
  public @Nullable String replacedLog() {
    byte[] row = get(REPLACED_LOG_KEY);
    return row == null ? null : new String(row, StandardCharsets.US_ASCII);
  }

  public void deleteReplacedLog() {
    write(new StorageBatch().delete(ColumnFamily.META, REPLACED_LOG_KEY));
  }

  /** Returns the key of the row that only the store of a cluster node has. */
  public static byte[] positionKey() {
    return POSITION_KEY.clone();
  }

  public byte @Nullable [] position() {
    return get(POSITION_KEY);
  }

  public void writePosition(byte[] position) {
    write(put(new StorageBatch(), POSITION_KEY, position));
  }

  public void deletePosition() {
    write(new StorageBatch().delete(ColumnFamily.META, POSITION_KEY));
  }

  public byte @Nullable [] secret() {
    return get(SECRET_KEY);
  }

  /** The flushed list of mirrored ranges. */
  List<MirroredRange> mirroredRanges() {
    byte[] row = get(MIRRORED_RANGES_KEY);
    return row == null ? List.of() : MirroredRangeCodec.decode(ByteBuffer.wrap(row));
  }

  /** Adds the rows that store the effects of records, except for their keys. */
  @CanIgnoreReturnValue
  public StorageBatch putStates(StorageBatch rows, List<LogRecord> records) {
    RetentionState retention = null;
    for (LogRecord logged : records) {
      if (logged instanceof LogRecord.OfRetention change) {
        retention = change.applyTo(retention == null ? retention() : retention);
      }
      putState(rows, logged);
    }
    return retention == null
        ? rows
        : put(rows, RETENTION_STATE_KEY, RetentionCodec.encode(retention));
  }

  @CanIgnoreReturnValue
  private static StorageBatch putState(StorageBatch rows, LogRecord logged) {
    return switch (logged) {
      case LogRecord.OfRetention _ -> rows;
      case LogRecord.ErasureOrder order -> ErasureTable.put(rows, order);
      case LogRecord.HoldChange change ->
          change.hold() == null
              ? rows.delete(ColumnFamily.META, HoldCodec.key(change.id()))
              : HoldCodec.put(rows, change.hold());
      case LogRecord.MirrorsChange _, Commit _ -> {
        List<MirroredRange> ranges = MirroredRangeTable.rangesSetBy(logged);
        yield ranges == null
            ? rows
            : put(rows, MIRRORED_RANGES_KEY, MirroredRangeCodec.encode(ranges));
      }
      case LogRecord.PageTokenSecret change -> put(rows, SECRET_KEY, change.secret());
    };
  }

  public Ceiling ceiling() {
    byte[] row = get(CEILING_KEY);
    if (row == null) {
      return new Ceiling(0, false);
    }
    ByteBuffer fields = fields("ceiling", row, Long.BYTES + 1);
    return new Ceiling(revision("ceiling", fields.getLong()).value(), fields.get() == 1);
  }

  public void writeCeiling(Ceiling ceiling) {
    write(putCeiling(new StorageBatch(), ceiling));
  }

  private static StorageBatch putCeiling(StorageBatch rows, Ceiling ceiling) {
    ByteBuffer row = ByteBuffer.allocate(Long.BYTES + 1);
    row.putLong(ceiling.revision()).put((byte) (ceiling.visibleEarly() ? 1 : 0));
    return put(rows, CEILING_KEY, row.array());
  }

  /**
   * Rewrites the rows for a new store, which continues from an older state. {@code gone} contains
   * the revisions that the previous store has or may have committed after that state. Writes one
   * batch.
   *
   * @param hold the hold of the restored revision
   */
  public void resetForRestore(
      StoreId id, LostRevisions gone, long sinceMs, Hold hold, @Nullable String replacedLog) {
    StorageBatch rows = withoutLog(gone.upTo().value(), replacedLog);
    put(rows, LINEAGE_ID_KEY, ascii(lineageId().text()));
    put(rows, STORE_ID_KEY, ascii(id.text()));
    put(rows, RESTORED_KEY, longs(gone.above().value()));
    HoldCodec.put(rows, hold);

    rows.delete(ColumnFamily.META, SECRET_KEY); // what it signed was of another store
    rows.delete(ColumnFamily.META, POSITION_KEY); // the members of the cluster have that one
    deleteOrders(rows);
    if (gone.upTo().compareTo(gone.above()) > 0) {
      LostRevisionTable.put(rows, gone, sinceMs);
    }
    new TimeIndex(storage).removeAbove(rows, gone.above().value());
    write(rows);
  }

  /** Notes that a restored store has no log yet, and continues above {@code ceiling}. */
  public void resetLog(long ceiling, @Nullable String replacedLog) {
    write(withoutLog(ceiling, replacedLog));
  }

  private static StorageBatch withoutLog(long ceiling, @Nullable String replacedLog) {
    StorageBatch rows =
        putCeiling(putLog(new StorageBatch(), LogRow.FIRST), new Ceiling(ceiling, false));
    return replacedLog == null
        ? rows.delete(ColumnFamily.META, REPLACED_LOG_KEY)
        : put(rows, REPLACED_LOG_KEY, ascii(replacedLog));
  }

  /** Deletes the stored prune orders, because they were meant for the store that is replaced. */
  private void deleteOrders(StorageBatch rows) {
    rows.delete(ColumnFamily.META, PRUNE_ORDER_KEY);
    RetentionState state = retention();
    if (!state.orders().isEmpty()) {
      var without =
          new RetentionState(state.policy(), state.cutoffs(), state.safePoints(), List.of());
      put(rows, RETENTION_STATE_KEY, RetentionCodec.encode(without));
    }
  }

  /**
   * Returns the stored safe points. The last removal of versions may have stored higher safe points
   * than {@code meta} has.
   */
  public SafePoints safePoints() {
    SafePoints ofRemoval =
        safePoints(
            storage.get(ColumnFamily.VERSIONS, VersionedKeyCodec.SAFE_POINTS),
            storage.get(ColumnFamily.VERSIONS, VersionedKeyCodec.SAFE_POINT));
    return safePoints(get(SAFE_POINTS_KEY), get(PRUNED_TO_KEY)).raise(ofRemoval);
  }

  private static SafePoints safePoints(byte @Nullable [] byRange, byte @Nullable [] highest) {
    SafePoints stored = RetentionCodec.decodeSafePoints(byRange);
    long ofAll = VersionedKeyCodec.revisionOf(highest);
    // A higher revision applies to all keys.
    return ofAll > stored.highest(KeyRange.ALL) ? stored.raise(KeyRange.ALL, ofAll) : stored;
  }

  public void writeSafePoints(SafePoints safePoints) {
    StorageBatch rows = put(new StorageBatch(), SAFE_POINTS_KEY, RetentionCodec.encode(safePoints));
    write(put(rows, PRUNED_TO_KEY, longs(safePoints.highest(KeyRange.ALL))));
  }

  /** The flushed state of retention. */
  public RetentionState retention() {
    byte[] row = get(RETENTION_STATE_KEY);
    return row == null
        ? new RetentionState(RetentionPolicy.DEFAULTS, List.of(), SafePoints.NONE, List.of())
        : RetentionCodec.decodeState(ByteBuffer.wrap(row));
  }

  public byte @Nullable [] pruneOrder() {
    return get(PRUNE_ORDER_KEY);
  }

  public void writePruneOrder(byte[] row) {
    write(put(new StorageBatch(), PRUNE_ORDER_KEY, row));
  }

  public void write(StorageBatch rows) {
    if (!rows.isEmpty()) {
      storage.write(rows);
    }
  }

  private byte @Nullable [] get(byte[] key) {
    return storage.get(ColumnFamily.META, key);
  }

  private static StorageBatch put(StorageBatch rows, byte[] key, byte[] row) {
    return rows.put(ColumnFamily.META, key, row);
  }

  public static byte[] longs(long... fields) {
    ByteBuffer row = ByteBuffer.allocate(fields.length * Long.BYTES);
    for (long field : fields) {
      row.putLong(field);
    }
    return row.array();
  }

  /** The fields of a row, which must have exactly this many bytes. */
  public static ByteBuffer fields(String name, byte[] row, int bytes) {
    if (row.length != bytes) {
      throw damaged(name, null);
    }
    return ByteBuffer.wrap(row);
  }

  static Revision revision(String name, long value) {
    return validated(name, () -> new Revision(value));
  }

  /**
   * Returns the value that {@code made} reads from a row. Throws {@code STORAGE_CORRUPTED} if
   * {@code made} rejects the row.
   */
  private static <T> T validated(String name, Supplier<T> made) {
    try {
      return made.get();
    } catch (IllegalArgumentException e) {
      throw damaged(name, e);
    }
  }

  static RuntimeException damaged(String name, @Nullable Throwable cause) {
    return StoreErrors.corrupted("the metadata row " + name + " cannot be read.", cause);
  }

  public static byte[] numbered(byte[] prefix, long number) {
    return ByteBuffer.allocate(prefix.length + Long.BYTES).put(prefix).putLong(number).array();
  }

  public static long numberAfter(byte[] prefix, byte[] key) {
    String name = new String(prefix, StandardCharsets.US_ASCII);
    return fields(name, key, prefix.length + Long.BYTES).getLong(prefix.length);
  }

  /** Whether {@code rows} is at a row whose name begins with {@code prefix}. */
  public static boolean hasPrefix(StorageIterator rows, byte[] prefix) {
    return rows.valid() && Arrays.mismatch(rows.key(), prefix) == prefix.length;
  }

  public static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
