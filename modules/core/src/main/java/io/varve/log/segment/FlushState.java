package io.varve.log.segment;

/**
 * What a store knows of itself when it opens its log.
 *
 * @param flushed everything up to here is in SST files as well, so damage to its records fails only
 *     reads of them
 * @param isAllFlushed whether no record above {@code flushed} can exist, as after a clean stop
 */
public record FlushState(long flushed, boolean isAllFlushed) {
  /** A start that depends on every record. */
  static final FlushState NOTHING_FLUSHED = new FlushState(0, false);
}
