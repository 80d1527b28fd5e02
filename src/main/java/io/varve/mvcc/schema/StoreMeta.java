package io.varve.mvcc.schema;

import io.varve.log.Commit;
import io.varve.log.LogIdentity;
import io.varve.log.LogRecord;
import io.varve.log.codec.MirroredRangeCodec;
import io.varve.model.MirroredRange;
import io.varve.model.Retention;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.model.status.LostRevisions;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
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
 * ceiling                             | highest reserved revision, 8 bytes | 1 if commits become
 *                                       visible before they are durable, else 0; 1 byte |
 * pruned-to                           | revision, 8 bytes |
 * secret                              | bytes that only this store knows |
 * retention                           | keep-versions, 4 bytes | keep-age in ms, 8 bytes |
 * mirrored-ranges                     | ranges of MirroredRangeCodec |
 * full-prune                          | the same two | 1 if a snapshot held something back in
 *                                       this pass, else 0; 1 byte | versions row to resume at |
 * requested-prune                     | cutoff, 8 bytes | last revision that it evaluates, 8 bytes |
 *                                       as full-prune |
 * log                                 | id of the log, 8 bytes | 1 if it exists, else 0; 1 byte |
 * replaced-log                        | name of a log that is to be deleted, ASCII |
 * group-floor                         | safe point of the cluster, 8 bytes |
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
  private static final byte[] SECRET_KEY = ascii("secret");
  private static final byte[] CEILING_KEY = ascii("ceiling");
  private static final byte[] PRUNED_TO_KEY = ascii("pruned-to");
  private static final byte[] RETENTION_KEY = ascii("retention");
  private static final byte[] FULL_PRUNE_KEY = ascii("full-prune");

  private static final byte[] REQUESTED_PRUNE_KEY = ascii("requested-prune");
  private static final byte[] MIRRORED_RANGES_KEY = ascii("mirrored-ranges");
  private static final byte[] LOG_KEY = ascii("log");
  private static final byte[] REPLACED_LOG_KEY = ascii("replaced-log");

  private static final byte[] CLUSTER_SAFE_POINT_KEY = ascii("group-floor");
  private static final byte[] POSITION_KEY = ascii("group-position");

  private static final int RETENTION_BYTES = Integer.BYTES + Long.BYTES;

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
   * @param id its id; each log that takes the place of another has the next one
   * @param isCreated whether it is there; if not, it is created before the first commit
   */
  public record LogRow(long id, boolean isCreated) {
    private static final LogRow FIRST = new LogRow(1, false);
  }

  /**
   * A full prune that is under way.
   *
   * @param retention the rule it applies
   * @param anyDeferred whether a snapshot held something back in this pass
   * @param next the {@code versions} row to resume at
   */
  @SuppressWarnings("ArrayRecordComponent")
  public // a position, never compared
  record FullPrune(Retention retention, boolean anyDeferred, byte[] next) {
    public static FullPrune start(Retention retention) {
      return new FullPrune(retention, false, VersionedKeyCodec.FIRST_VERSION);
    }

    public boolean isAtStart() {
      return Arrays.equals(next, VersionedKeyCodec.FIRST_VERSION);
    }
  }

  /**
   * A one-time prune that is under way.
   *
   * @param cutoff the last revision that was old enough by its rule when it was requested
   * @param upTo the flushed revision at that time
   */
  public record RequestedPrune(long cutoff, long upTo, FullPrune scan) {
    public RequestedPrune at(FullPrune progress) {
      return new RequestedPrune(cutoff, upTo, progress);
    }
  }

  /** Creates the rows of a new store, or checks those of an old one. Returns the store id. */
  public StoreId openOrCreate(StoreId idOfNewStore) {
    byte[] format = get(StoreFormat.key());
    byte[] id = get(STORE_ID_KEY);
    if (format == null && id == null) {
      StorageBatch rows = new StorageBatch();
      put(rows, StoreFormat.key(), StoreFormat.row(StoreFormat.INITIAL));
      put(rows, STORE_ID_KEY, ascii(idOfNewStore.text()));
      write(rows);
      return idOfNewStore;
    }
    StoreFormat.require(format);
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

  /**
   * Notes that the log is on stable storage.
   *
   * @param scan a scan of all keys for what the log does not name, or null
   */
  public void markLogCreated(LogRow log, @Nullable FullPrune scan) {
    StorageBatch rows = putLog(new StorageBatch(), new LogRow(log.id(), true));
    write(scan == null ? rows : putFullPrune(rows, scan));
  }

  /** Replaces a log that is missing with another one, which is still to be created. */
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

  public long clusterSafePoint() {
    return VersionedKeyCodec.revisionOf(get(CLUSTER_SAFE_POINT_KEY));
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

  /** The flushed list of mirrored ranges, or null if the store has no such row. */
  @Nullable List<MirroredRange> mirroredRanges() {
    byte[] row = get(MIRRORED_RANGES_KEY);
    return row == null ? null : MirroredRangeCodec.decode(ByteBuffer.wrap(row));
  }

  /** Adds the row that a record of something other than keys leaves; a commit leaves none here. */
  public static StorageBatch putState(StorageBatch rows, LogRecord logged) {
    return switch (logged) {
      case Commit _ -> rows;
      case LogRecord.HoldChange change ->
          change.hold() == null
              ? rows.delete(ColumnFamily.META, HoldCodec.key(change.id()))
              : HoldCodec.put(rows, change.hold());
      case LogRecord.MirrorsChange change ->
          put(rows, MIRRORED_RANGES_KEY, MirroredRangeCodec.encode(change.ranges()));
      case LogRecord.PageTokenSecret change -> put(rows, SECRET_KEY, change.secret());
      case LogRecord.SafePointChange change ->
          put(rows, CLUSTER_SAFE_POINT_KEY, longs(change.upTo()));
      case LogRecord.RetentionChange change ->
          put(
              rows,
              RETENTION_KEY,
              putRetention(ByteBuffer.allocate(RETENTION_BYTES), change.retention()).array());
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
   * Makes these the rows of another store, which continues from an older state. The previous store
   * has committed revisions in {@code gone}, or may have. Writes one batch.
   */
  public void resetForRestore(
      StoreId id, LostRevisions gone, long sinceMs, @Nullable String replacedLog) {
    StorageBatch rows = putLog(new StorageBatch(), LogRow.FIRST);
    if (replacedLog == null) {
      rows.delete(ColumnFamily.META, REPLACED_LOG_KEY);
    } else {
      put(rows, REPLACED_LOG_KEY, ascii(replacedLog));
    }
    put(rows, LINEAGE_ID_KEY, ascii(lineageId().text()));
    put(rows, STORE_ID_KEY, ascii(id.text()));
    putCeiling(rows, new Ceiling(gone.upTo().value(), false));
    rows.delete(ColumnFamily.META, SECRET_KEY); // what it signed was of another store
    rows.delete(ColumnFamily.META, POSITION_KEY); // the members of the cluster have that one
    rows.delete(ColumnFamily.META, REQUESTED_PRUNE_KEY); // it was meant for the previous store
    if (gone.upTo().compareTo(gone.above()) > 0) {
      LostRevisionTable.put(rows, gone, sinceMs);
    }
    new TimeIndex(storage).removeAbove(rows, gone.above().value());
    write(rows);
  }

  public long prunedTo() {
    return VersionedKeyCodec.revisionOf(get(PRUNED_TO_KEY));
  }

  public void writePrunedTo(long revision) {
    write(put(new StorageBatch(), PRUNED_TO_KEY, longs(revision)));
  }

  public @Nullable Retention retention() {
    byte[] row = get(RETENTION_KEY);
    return row == null ? null : retention(fields("retention", row, RETENTION_BYTES));
  }

  public @Nullable FullPrune fullPrune() {
    byte[] row = get(FULL_PRUNE_KEY);
    return row == null
        ? null
        : scan(fields("full-prune", row, Math.max(row.length, RETENTION_BYTES + 1)));
  }

  private static FullPrune scan(ByteBuffer fields) {
    Retention retention = retention(fields);
    boolean anyDeferred = fields.get() == 1;
    byte[] next = new byte[fields.remaining()];
    fields.get(next);
    return new FullPrune(retention, anyDeferred, next);
  }

  public void writeFullPrune(FullPrune progress) {
    write(putFullPrune(new StorageBatch(), progress));
  }

  private static StorageBatch putFullPrune(StorageBatch rows, FullPrune progress) {
    return put(rows, FULL_PRUNE_KEY, scanRow(new byte[0], progress));
  }

  private static byte[] scanRow(byte[] head, FullPrune scan) {
    ByteBuffer row = ByteBuffer.allocate(head.length + RETENTION_BYTES + 1 + scan.next().length);
    putRetention(row.put(head), scan.retention());
    return row.put((byte) (scan.anyDeferred() ? 1 : 0)).put(scan.next()).array();
  }

  public @Nullable RequestedPrune requestedPrune() {
    byte[] row = get(REQUESTED_PRUNE_KEY);
    if (row == null) {
      return null;
    }
    int leastBytes = 2 * Long.BYTES + RETENTION_BYTES + 1;
    ByteBuffer fields = fields("requested-prune", row, Math.max(row.length, leastBytes));
    return new RequestedPrune(fields.getLong(), fields.getLong(), scan(fields));
  }

  public void writeRequestedPrune(RequestedPrune request) {
    byte[] row = scanRow(longs(request.cutoff(), request.upTo()), request.scan());
    write(put(new StorageBatch(), REQUESTED_PRUNE_KEY, row));
  }

  public void endRequestedPrune() {
    write(new StorageBatch().delete(ColumnFamily.META, REQUESTED_PRUNE_KEY));
  }

  public void endFullPrune() {
    write(new StorageBatch().delete(ColumnFamily.META, FULL_PRUNE_KEY));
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

  private static ByteBuffer putRetention(ByteBuffer row, Retention retention) {
    return row.putInt(retention.keepVersions()).putLong(retention.keepAge().toMillis());
  }

  private static Retention retention(ByteBuffer row) {
    return validated(
        "retention", () -> new Retention(row.getInt(), Duration.ofMillis(row.getLong())));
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
   * Returns what {@code made} reads from a row. Throws {@code STORAGE_CORRUPTED} if it refuses the
   * row.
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

  static byte[] numbered(byte[] prefix, long number) {
    return ByteBuffer.allocate(prefix.length + Long.BYTES).put(prefix).putLong(number).array();
  }

  static long numberAfter(byte[] prefix, byte[] key) {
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
