package io.varve.model.status;

/**
 * The counters of a storage engine since it was opened. A counter that the engine does not provide
 * is zero.
 *
 * @param stallMicros time for which writers were stalled, in microseconds
 * @param dataBlocks the lookups of data blocks
 * @param indexBlocks the lookups of index blocks
 * @param filterBlocks the lookups of filter blocks
 * @param compactionReadBytes bytes read by compactions
 * @param compactionWriteBytes bytes written by compactions
 */
public record EngineTickers(
    long stallMicros,
    Lookups dataBlocks,
    Lookups indexBlocks,
    Lookups filterBlocks,
    long compactionReadBytes,
    long compactionWriteBytes) {
  /** The counters of an engine that does not count. */
  public static final EngineTickers NONE =
      new EngineTickers(0, new Lookups(0, 0), new Lookups(0, 0), new Lookups(0, 0), 0, 0);

  /** The numbers of blocks that were found in the cache, and of those that were read from disk. */
  public record Lookups(long hits, long misses) {}
}
