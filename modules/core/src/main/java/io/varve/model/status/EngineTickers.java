package io.varve.model.status;

/**
 * The counters of a storage engine since it was opened. A counter that the engine does not provide
 * is zero.
 *
 * @param stallMicros time for which writers were stalled, in microseconds
 * @param dataBlockHits data blocks found in the cache
 * @param dataBlockMisses data blocks read from disk
 * @param indexBlockHits index blocks found in the cache
 * @param indexBlockMisses index blocks read from disk
 * @param filterBlockHits filter blocks found in the cache
 * @param filterBlockMisses filter blocks read from disk
 * @param compactionReadBytes bytes read by compactions
 * @param compactionWriteBytes bytes written by compactions
 * @param memtableFlushBytes bytes written by flushes of memtables
 */
public record EngineTickers(
    long stallMicros,
    long dataBlockHits,
    long dataBlockMisses,
    long indexBlockHits,
    long indexBlockMisses,
    long filterBlockHits,
    long filterBlockMisses,
    long compactionReadBytes,
    long compactionWriteBytes,
    long memtableFlushBytes) {
  /** The counters of an engine that does not count. */
  public static final EngineTickers NONE = new EngineTickers(0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
}
