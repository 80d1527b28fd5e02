package io.varve.txn.bulk;

import io.varve.model.Revision;

/**
 * The result of a bulk load.
 *
 * @param chunks chunks, each one commit
 * @param finalChunk the size that the next chunk would have had
 * @param averageRate entries a second, the mean over all chunks
 * @param bestRate entries a second, of the best chunk
 * @param windowRate entries a second, the mean over the window
 * @param rsd standard deviation as a fraction of the mean over the window
 * @param revision revision of the last chunk; 0 if there was none
 */
public record AdaptiveBatchReport(
    long entries,
    int chunks,
    int finalChunk,
    double averageRate,
    double bestRate,
    double windowRate,
    double rsd,
    Revision revision) {
  /** Returns the standard deviation of the rate over the window, in entries a second. */
  public double standardDeviation() {
    return rsd * windowRate;
  }
}
