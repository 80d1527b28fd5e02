package io.varve.mvcc.schema;

import io.varve.log.LogIdentity;
import io.varve.model.Revision;
import io.varve.model.StoreId;
import io.varve.mvcc.table.MetaRow;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The rows of {@code meta} that tell which store this is, and where its logs continue.
 *
 * <pre>
 * format                              | version, 4 bytes |
 * store-id                            | 16 hexadecimal digits, ASCII |
 * lineage-id                          | the store-id before the first restore; none before that |
 * restored                            | revision of the last restore, 8 bytes; none before that |
 * ceiling                             | highest reserved revision, 8 bytes | 1 if commits become
 *                                       visible before they are durable, else 0; 1 byte |
 * log                                 | id of the log, 8 bytes | 1 if it exists, else 0; 1 byte |
 * replaced-log                        | name of a log that is to be deleted, ASCII |
 * group-position                      | position of the store in the Raft log, see {@code Replica} |
 * </pre>
 *
 * <p>Every write is synced. Thread-safe: it keeps no state of its own.
 */
public record StoreMeta(StorageService storage) {
  private static final MetaRow FORMAT = new MetaRow("format");
  private static final MetaRow STORE_ID = new MetaRow("store-id");
  private static final MetaRow LINEAGE_ID = new MetaRow("lineage-id");
  private static final MetaRow RESTORED = new MetaRow("restored");
  private static final MetaRow CEILING = new MetaRow("ceiling");
  private static final MetaRow LOG = new MetaRow("log");
  private static final MetaRow REPLACED_LOG = new MetaRow("replaced-log");
  private static final MetaRow POSITION = new MetaRow("group-position");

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
    byte[] format = FORMAT.get(storage);
    byte[] id = STORE_ID.get(storage);
    if (format == null && id == null) {
      StorageBatch rows = new StorageBatch();
      FORMAT.set(rows, formatRow(formatOfNewStore));
      STORE_ID.set(rows, ascii(idOfNewStore.text()));
      storage.write(rows);
      return idOfNewStore;
    }
    if (id == null) {
      throw STORE_ID.damaged(null);
    }
    return storeId(id);
  }

  /** The id of the store; null before {@link #openOrCreate} has created it. */
  public @Nullable StoreId storeId() {
    byte[] id = STORE_ID.get(storage);
    return id == null ? null : storeId(id);
  }

  /** The id that the store had at first, which restores do not change. */
  public StoreId lineageId() {
    byte[] first = LINEAGE_ID.get(storage);
    return storeId(first == null ? Objects.requireNonNull(STORE_ID.get(storage)) : first);
  }

  /** The revision that the last restore brought back, or null if the store was never restored. */
  public @Nullable Revision restoredRevision() {
    byte[] row = RESTORED.get(storage);
    return row == null ? null : RESTORED.validated(() -> new Revision(RESTORED.longOf(row)));
  }

  private static StoreId storeId(byte[] row) {
    return STORE_ID.validated(() -> new StoreId(new String(row, StandardCharsets.US_ASCII)));
  }

  /** Returns the key of the row that names the format, which is the same in every version. */
  public static byte[] formatKey() {
    return FORMAT.key();
  }

  /** The version of the format; 0 if the row is missing. */
  public int format() {
    return formatIn(FORMAT.get(storage));
  }

  private static byte[] formatRow(int version) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(version).array();
  }

  /** Reads the row of the format, or returns 0 if it is missing. */
  public static int formatIn(byte @Nullable [] row) {
    return row == null ? 0 : FORMAT.fields(row, Integer.BYTES).getInt();
  }

  void writeFormat(int version) {
    FORMAT.write(storage, formatRow(version));
  }

  /** Writes a row again as it is, to check that writes succeed. */
  public void probe() {
    writeFormat(format());
  }

  public LogRow log() {
    byte[] row = LOG.get(storage);
    if (row == null) {
      return LogRow.FIRST;
    }
    ByteBuffer fields = LOG.fields(row, Long.BYTES + 1);
    return new LogRow(fields.getLong(), fields.get() == 1);
  }

  private static StorageBatch putLog(StorageBatch rows, LogRow log) {
    ByteBuffer row = ByteBuffer.allocate(Long.BYTES + 1).putLong(log.id());
    return LOG.set(rows, row.put((byte) (log.isCreated() ? 1 : 0)).array());
  }

  /** The name of the directory of the log, or null if there is none yet. */
  public @Nullable String logName() {
    byte[] id = STORE_ID.get(storage);
    LogRow log = log();
    return id == null || !log.isCreated()
        ? null
        : new LogIdentity(storeId(id), log.id()).directoryName();
  }

  /** Notes that the log is on stable storage. */
  public void markLogCreated(LogRow log) {
    storage.write(putLog(new StorageBatch(), new LogRow(log.id(), true)));
  }

  /** Replaces a missing log with a new log, which is still to be created. */
  public LogRow replaceLog(LogRow missing) {
    LogRow next = new LogRow(missing.id() + 1, false);
    storage.write(putLog(new StorageBatch(), next));
    return next;
  }

  /** The name of a log that this store does not need any more, or null. */
  public @Nullable String replacedLog() {
    byte[] row = REPLACED_LOG.get(storage);
    return row == null ? null : new String(row, StandardCharsets.US_ASCII);
  }

  public void deleteReplacedLog() {
    REPLACED_LOG.write(storage, null);
  }

  /** Returns the key of the row that only the store of a cluster node has. */
  public static byte[] positionKey() {
    return POSITION.key();
  }

  public byte @Nullable [] position() {
    return POSITION.get(storage);
  }

  /** Replaces the position, or deletes it if {@code position} is null. */
  public void writePosition(byte @Nullable [] position) {
    POSITION.write(storage, position);
  }

  public Ceiling ceiling() {
    byte[] row = CEILING.get(storage);
    if (row == null) {
      return new Ceiling(0, false);
    }
    ByteBuffer fields = CEILING.fields(row, Long.BYTES + 1);
    return new Ceiling(
        CEILING.validated(() -> new Revision(fields.getLong())).value(), fields.get() == 1);
  }

  public void writeCeiling(Ceiling ceiling) {
    storage.write(putCeiling(new StorageBatch(), ceiling));
  }

  private static StorageBatch putCeiling(StorageBatch rows, Ceiling ceiling) {
    ByteBuffer row = ByteBuffer.allocate(Long.BYTES + 1);
    row.putLong(ceiling.revision()).put((byte) (ceiling.visibleEarly() ? 1 : 0));
    return CEILING.set(rows, row.array());
  }

  /**
   * Adds the rows of a new store, which continues from the state at {@code restored}, above the
   * revision {@code ceiling}.
   */
  public void resetForRestore(
      StorageBatch rows, StoreId id, long restored, long ceiling, @Nullable String replacedLog) {
    withoutLog(rows, ceiling, replacedLog);
    LINEAGE_ID.set(rows, ascii(lineageId().text()));
    STORE_ID.set(rows, ascii(id.text()));
    RESTORED.set(rows, MetaRow.longs(restored));
    POSITION.set(rows, null); // the members of the cluster have that one
  }

  /** Notes that a restored store has no log yet, and continues above {@code ceiling}. */
  public void resetLog(long ceiling, @Nullable String replacedLog) {
    storage.write(withoutLog(new StorageBatch(), ceiling, replacedLog));
  }

  private static StorageBatch withoutLog(
      StorageBatch rows, long ceiling, @Nullable String replacedLog) {
    putCeiling(putLog(rows, LogRow.FIRST), new Ceiling(ceiling, false));
    return REPLACED_LOG.set(rows, replacedLog == null ? null : ascii(replacedLog));
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
