package io.varve.mvcc.index;

import io.varve.log.codec.FieldWriter;
import io.varve.mvcc.table.MetaRow;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;

/**
 * The row {@code change-index} of {@code meta}, with one varint for each component.
 *
 * @param coveredAfter the index has every stored version above this revision
 * @param previous the flushed revision before the last flush
 * @param upTo the last revision of the last flush, which may have failed afterwards
 * @param rebuilt the runs that the last rebuild wrote
 * @param entries roughly the number of entries
 * @param removed roughly the number of entries whose versions are removed
 * @param flushes the number of flushes that no rebuild has merged
 */
record IndexState(
    long coveredAfter,
    long previous,
    long upTo,
    Generation rebuilt,
    long entries,
    long removed,
    long flushes) {

  private static final MetaRow STATE = new MetaRow("change-index");

  /** The runs of one rebuild, which replace all other runs up to the revision {@code upTo}. */
  record Generation(long number, long upTo) {

    /** The number under which flushes store their runs. */
    static final long FLUSHES = 0;

    Generation next(long revision) {
      return new Generation(number + 1, revision);
    }
  }

  static IndexState read(StorageService storage) {
    return STATE.read(
        storage,
        empty(new Generation(1, 0)),
        in ->
            new IndexState(
                in.number(),
                in.number(),
                in.number(),
                new Generation(in.number(), in.number()),
                in.number(),
                in.number(),
                in.number()));
  }

  private static IndexState empty(Generation none) {
    return new IndexState(none.upTo, none.upTo, none.upTo, none, 0, 0, 0);
  }

  /** Adds the row. Returns {@code rows}. */
  StorageBatch addTo(StorageBatch rows) {
    FieldWriter out = new FieldWriter().number(coveredAfter).number(previous).number(upTo);
    out.number(rebuilt.number).number(rebuilt.upTo).number(entries).number(removed).number(flushes);
    return STATE.set(rows, out.toBytes());
  }

  /**
   * Returns the state that ends at the flushed revision. A flush that failed is taken back. After
   * any other difference, such as flushes without an index, the index begins anew.
   */
  IndexState endingAt(long flushed) {
    if (flushed == upTo) {
      return this;
    }
    return flushed == previous && flushed >= rebuilt.upTo
        ? new IndexState(coveredAfter, flushed, flushed, rebuilt, entries, removed, flushes)
        : empty(rebuilt.next(flushed));
  }

  IndexState afterFlush(long revision, long added) {
    return new IndexState(
        coveredAfter,
        upTo,
        revision,
        rebuilt,
        entries + added,
        removed,
        flushes + Long.signum(added));
  }

  boolean isHalfDead() {
    return removed > 0 && 2 * removed >= entries;
  }

  IndexState afterRemoval(long versions) {
    return new IndexState(
        coveredAfter, previous, upTo, rebuilt, entries, removed + versions, flushes);
  }

  /**
   * Returns the state after a rebuild that began in the state {@code start}, replaced the runs up
   * to {@code revision} by {@code written} entries, and left {@code keptRuns} runs above them.
   */
  IndexState afterRebuild(IndexState start, long revision, long written, long keptRuns) {
    long left = keptRuns == 0 ? written : Math.max(written, start.entries - start.removed);
    return new IndexState(
        0,
        previous,
        upTo,
        rebuilt.next(revision),
        entries - start.entries + left,
        removed - start.removed,
        flushes - start.flushes + keptRuns);
  }
}
