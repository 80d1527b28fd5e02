package io.varve.mvcc.schema;

import io.varve.log.Commit;
import io.varve.log.LogRecord;
import io.varve.log.Write;
import io.varve.model.StoreErrors;
import io.varve.model.history.Hold;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The version of a store's on-disk format, and the row of {@code meta} that records it. An older
 * store keeps its version until the first row that needs a later version, so that older releases of
 * Varve can open the store for as long as possible. Thread-safe.
 */
public final class StoreFormat {
  /** The oldest version that this program reads. */
  public static final int OLDEST = 2;

  /** The version that keeps the commit log in files of its own. */
  public static final int LOG_FILES = 3;

  /** The version that adds renewals. */
  private static final int RENEWALS = 4;

  /** The version that adds the log record and the row of mirrored ranges. */
  private static final int MIRROR_RECORDS = 5;

  /** The version that adds retention by prefix, and the authors of commits. */
  private static final int HISTORY = 6;

  /** The version that adds erasures. */
  public static final int ERASURES = 7;

  /** The version that adds the current table. */
  public static final int CURRENT_TABLE = 8;

  /** The version that adds the field for the account of an idempotency record. */
  public static final int ACCOUNTS = 9;

  /** The version that adds tags, and the rows of locks and queues. */
  public static final int COORDINATION = 10;

  /** The version that adds the id of the caller to a tag. */
  public static final int TAG_CALLERS = 11;

  /** The version of a new store, and the newest version that this program reads. */
  public static final int NEWEST = TAG_CALLERS;

  private final StoreMeta meta;
  private volatile int version;

  /** The format of an open store. */
  public StoreFormat(StoreMeta meta) {
    this.meta = meta;
    this.version = meta.format();
  }

  public int version() {
    return version;
  }

  /**
   * Whether the format of the store excludes older releases that know only a single retention for
   * all keys.
   */
  public boolean hasHistoryRecords() {
    return version >= HISTORY;
  }

  /**
   * Raises the version, on stable storage, if {@code commit} needs it. The caller holds the commit
   * lock.
   */
  public void raiseFor(Commit commit) {
    raiseForAccounts(commit);
    if (version < COORDINATION && !commit.coordinationRows().isEmpty()) {
      raiseTo(COORDINATION);
    }
    if (commit.attribution() != null) {
      raiseForHistory();
    }
    for (int i = 0; version < RENEWALS && i < commit.writes().size(); i++) {
      Write write = commit.writes().get(i);
      if (write.value() != null && write.value().isRenewal()) {
        raiseTo(RENEWALS);
      }
    }
  }

  /**
   * Raises the version, on stable storage, if {@code change} needs it. The caller holds the commit
   * lock.
   */
  public void raiseForMetadata(LogRecord change) {
    raiseForAccounts(change);
    if (change instanceof LogRecord.MirrorsChange && version < MIRROR_RECORDS) {
      raiseTo(MIRROR_RECORDS);
    } else if (change instanceof LogRecord.RetentionStateChange) {
      raiseForHistory();
    } else if (change instanceof LogRecord.ErasureOrder) {
      raiseTo(ERASURES);
    } else if (change instanceof LogRecord.HoldChange held && held.hold() != null) {
      raiseFor(held.hold());
    }
  }

  private void raiseFor(Hold hold) {
    Hold.Tag tag = hold.tag();
    if (tag != null) {
      raiseTo(tag.hasCallerId() ? TAG_CALLERS : COORDINATION);
    } else if (hold.isPartial()) {
      raiseForHistory();
    }
  }

  private void raiseForAccounts(LogRecord logged) {
    if (version < ACCOUNTS
        && logged.idempotencyRecords().stream().anyMatch(record -> record.account() != 0)) {
      raiseTo(ACCOUNTS);
    }
  }

  /** Raises the version, on stable storage, for retention by prefix or for authors. */
  public void raiseForHistory() {
    if (version < HISTORY) {
      raiseTo(HISTORY);
    }
  }

  /** Raises the version, on stable storage, unless it is high enough. */
  public synchronized void raiseTo(int needed) {
    if (version < needed) {
      meta.writeFormat(needed);
      version = needed;
    }
  }

  /** Whether this program reads stores of this version. */
  public static boolean isKnown(int version) {
    return version >= OLDEST && version <= NEWEST;
  }

  /** Returns the key of the row, which is the same in every version. */
  public static byte[] key() {
    return StoreMeta.ascii("format");
  }

  static byte[] row(int version) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(version).array();
  }

  /**
   * Throws {@code UNKNOWN_FORMAT} unless {@code row} names a known version, and {@code
   * STORAGE_CORRUPTED} if it cannot be read. A missing row counts as version 0.
   */
  public static void require(byte @Nullable [] row) {
    int found = versionIn(row);
    if (!isKnown(found)) {
      throw StoreErrors.unknownFormat(found, NEWEST);
    }
  }

  static int versionIn(byte @Nullable [] row) {
    return row == null ? 0 : StoreMeta.fields("format", row, Integer.BYTES).getInt();
  }
}
