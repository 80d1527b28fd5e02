package io.varve.mvcc.schema;

import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.status.LostRevisions;
import io.varve.mvcc.table.MetaRow;
import io.varve.mvcc.table.Recovery;
import io.varve.mvcc.table.Table;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.LongFunction;

/**
 * The revisions that were once visible and were then lost in a crash or discarded by a restore,
 * with the times at which they were current. Thread-safe.
 *
 * <p>Rows in {@code meta}; names are ASCII, integers big-endian, and every write is synced:
 *
 * <pre>
 * lost/    first revision - 1, 8 bytes    | last revision, 8 bytes |
 * lost-times/ first revision - 1, 8 bytes | up to when nothing is missing, ms, 8 bytes | when the
 *                                           store was opened without them, ms, 8 bytes |
 * </pre>
 */
public final class LostRevisionTable implements Table {
  /** The end time of a loss until a start has recorded the real end time. */
  private static final long NEVER_OPENED = Long.MAX_VALUE;

  private static final MetaRow RANGES = new MetaRow("lost/");
  private static final MetaRow TIMES = new MetaRow("lost-times/");

  /**
   * A range of lost revisions. The loss begins with the last commit that is left, or with the
   * creation of the checkpoint that was restored. The loss ends when the store was opened without
   * the commits. A time in between cannot be resolved to a revision.
   *
   * @param range the revisions
   * @param sinceMs up to this time no commit is missing, in ms since 1970
   * @param untilMs when the store was first opened without these revisions, or {@link
   *     Long#MAX_VALUE}
   */
  public record Loss(LostRevisions range, long sinceMs, long untilMs) {}

  private final StorageService storage;
  private final InstantSource clock;
  private volatile List<Loss> losses;

  public LostRevisionTable(StorageService storage, InstantSource clock) {
    this.storage = storage;
    this.clock = clock;
    this.losses = read();
  }

  private List<Loss> read() {
    return rangesIn(storage).stream().map(this::read).toList();
  }

  /** Reads the lost ranges of a store. */
  public static List<LostRevisions> rangesIn(StorageService storage) {
    return RANGES.list(
        storage,
        (key, row) ->
            RANGES.validated(
                () ->
                    new LostRevisions(
                        new Revision(RANGES.numberIn(key)), new Revision(RANGES.longOf(row)))));
  }

  private Loss read(LostRevisions range) {
    byte[] row = TIMES.get(storage, TIMES.key(range.above().value()));
    if (row == null) {
      return new Loss(range, 0, NEVER_OPENED);
    }
    ByteBuffer times = TIMES.fields(row, 2 * Long.BYTES);
    return new Loss(range, times.getLong(), times.getLong());
  }

  /**
   * Stores a loss of another store with the same history. The loss takes effect with the next
   * start.
   */
  public void copy(Loss loss) {
    StorageBatch rows = put(new StorageBatch(), loss.range, loss.sinceMs);
    putTimes(rows, loss);
    storage.write(rows);
  }

  /** Adds the rows of a loss. Nothing is missing up to {@code sinceMs}. */
  public static StorageBatch put(StorageBatch rows, LostRevisions range, long sinceMs) {
    putTimes(rows, new Loss(range, sinceMs, NEVER_OPENED));
    return RANGES.put(rows, RANGES.key(range.above().value()), MetaRow.longs(range.upTo().value()));
  }

  private static void putTimes(StorageBatch rows, Loss loss) {
    TIMES.put(
        rows, TIMES.key(loss.range.above().value()), MetaRow.longs(loss.sinceMs, loss.untilMs));
  }

  /**
   * Records the revisions that this start has found lost, unless they are known because nothing was
   * committed since an earlier start lost them. Notes the current time as the end of new losses.
   */
  @Override
  public void recover(Recovery recovery) {
    if (!recovery.isWritable()) {
      return;
    }
    LostRevisions lost = recovery.lost();
    if (lost != null && !ranges().contains(lost)) {
      storage.write(put(new StorageBatch(), lost, 0));
    }
    StorageBatch rows = new StorageBatch();
    for (Loss loss : read()) {
      if (loss.untilMs == NEVER_OPENED) {
        putTimes(rows, new Loss(loss.range, loss.sinceMs, clock.millis()));
      }
    }
    rows.writeTo(storage);
    losses = read();
  }

  /** The losses, the oldest first. */
  public List<Loss> losses() {
    return losses;
  }

  public List<LostRevisions> ranges() {
    return losses.stream().map(Loss::range).toList();
  }

  /** Throws REVISION_LOST for a revision that was lost. */
  public void require(Revision revision) {
    for (Loss loss : losses) {
      if (loss.range.contains(revision.value())) {
        throw StoreErrors.revisionLost(revision, loss.range.above(), loss.range.upTo());
      }
    }
  }

  /**
   * Throws REVISION_LOST for a time at which a commit that was lost may have been the newest.
   *
   * @param newest the newest remaining revision that was committed at or before {@code time}
   * @param timeOf tells when a revision was committed
   */
  public void require(Instant time, long newest, LongFunction<Instant> timeOf) {
    for (Loss loss : losses) {
      long above = loss.range.above().value();
      if (newest == above
          && time.toEpochMilli() > loss.sinceMs
          && time.toEpochMilli() <= loss.untilMs
          && (above == 0 || time.isAfter(timeOf.apply(above)))) {
        throw StoreErrors.timeLost(loss.range.above(), loss.range.upTo());
      }
    }
  }
}
