package io.varve.mvcc.schema;

import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.status.LostRevisions;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/**
 * The revisions that were once visible and were then lost in a crash or discarded by a restore,
 * with the times at which they were current. Thread-safe once loaded.
 *
 * <p>Rows in {@code meta}; names are ASCII, integers big-endian, and every write is synced:
 *
 * <pre>
 * lost/    first revision - 1, 8 bytes    | last revision, 8 bytes |
 * lost-times/ first revision - 1, 8 bytes | up to when nothing is missing, ms, 8 bytes | when the
 *                                           store was opened without them, ms, 8 bytes |
 * </pre>
 */
public final class LostRevisionTable {
  /** The end time of a loss until a start has recorded the real end time. */
  private static final long NEVER_OPENED = Long.MAX_VALUE;

  private static final byte[] PREFIX = StoreMeta.ascii("lost/");
  private static final byte[] TIMES_PREFIX = StoreMeta.ascii("lost-times/");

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
  private volatile List<Loss> losses = List.of();

  public LostRevisionTable(StorageService storage, InstantSource clock) {
    this.storage = storage;
    this.clock = clock;
  }

  public void load() {
    losses = rangesIn(storage).stream().map(this::read).toList();
  }

  static List<LostRevisions> rangesIn(StorageService storage) {
    List<LostRevisions> found = new ArrayList<>();
    try (StorageIterator rows = storage.iterate(ColumnFamily.META, PREFIX)) {
      for (rows.seek(PREFIX); StoreMeta.hasPrefix(rows, PREFIX); rows.next()) {
        Revision above = StoreMeta.revision("lost", StoreMeta.numberAfter(PREFIX, rows.key()));
        long upTo = StoreMeta.fields("lost", rows.value(), Long.BYTES).getLong();
        found.add(new LostRevisions(above, StoreMeta.revision("lost", upTo)));
      }
    }
    return found;
  }

  private Loss read(LostRevisions range) {
    byte[] row =
        storage.get(ColumnFamily.META, StoreMeta.numbered(TIMES_PREFIX, range.above().value()));
    if (row == null) {
      return new Loss(range, 0, NEVER_OPENED);
    }
    ByteBuffer times = StoreMeta.fields("lost-times", row, 2 * Long.BYTES);
    return new Loss(range, times.getLong(), times.getLong());
  }

  /**
   * Records a loss. {@link #closeNewLosses} must be called afterward. A loss that is already loaded
   * is left unchanged, which happens if nothing was committed after that loss.
   */
  public void add(LostRevisions range) {
    if (!ranges().contains(range)) {
      storage.write(put(new StorageBatch(), range, 0));
    }
  }

  /**
   * Stores a loss of another store with the same history. The loss takes effect with the next
   * {@link #load}.
   */
  public void copy(Loss loss) {
    StorageBatch rows = put(new StorageBatch(), loss.range, loss.sinceMs);
    putTimes(rows, loss);
    storage.write(rows);
  }

  /** Adds the rows of a loss. Nothing is missing up to {@code sinceMs}. */
  static StorageBatch put(StorageBatch rows, LostRevisions range, long sinceMs) {
    putTimes(rows, new Loss(range, sinceMs, NEVER_OPENED));
    return rows.put(
        ColumnFamily.META,
        StoreMeta.numbered(PREFIX, range.above().value()),
        StoreMeta.longs(range.upTo().value()));
  }

  private static void putTimes(StorageBatch rows, Loss loss) {
    rows.put(
        ColumnFamily.META,
        StoreMeta.numbered(TIMES_PREFIX, loss.range.above().value()),
        StoreMeta.longs(loss.sinceMs, loss.untilMs));
  }

  /**
   * Notes the current time as the end of losses that are new to this start, and loads all losses.
   */
  public void closeNewLosses() {
    load();
    StorageBatch rows = new StorageBatch();
    for (Loss loss : losses) {
      if (loss.untilMs == NEVER_OPENED) {
        putTimes(rows, new Loss(loss.range, loss.sinceMs, clock.millis()));
      }
    }
    if (!rows.isEmpty()) {
      storage.write(rows);
      load();
    }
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
