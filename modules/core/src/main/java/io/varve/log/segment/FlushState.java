package io.varve.log.segment;

/**
 * The flush state of a store at the time when the store opens its log.
 *
 * @param flushed all records up to this revision are also in SST files, so damage to these records
 *     fails only reads of the log
 * @param isAllFlushed whether no record above {@code flushed} can exist, as after a clean stop
 */
public record FlushState(long flushed, boolean isAllFlushed) {
  /** The state of a store that has flushed nothing, and therefore needs every record of the log. */
  static final FlushState NOTHING_FLUSHED = new FlushState(0, false);
}
