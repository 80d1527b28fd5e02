package io.varve.model;

/**
 * A kept outcome with its commit.
 *
 * @param record the content that was kept
 * @param revision the revision of the commit that kept it; if that wrote nothing else, readers see
 *     the same state as at the previous revision
 * @param timeMs the time of that commit, in milliseconds since 1970
 */
public record CommittedIdempotencyRecord(IdempotencyRecord record, long revision, long timeMs) {
  /** When the outcome expires, in milliseconds since 1970. */
  public long keptUntilMs() {
    long untilMs = timeMs + record.keepMs();
    return untilMs < timeMs ? Long.MAX_VALUE : untilMs; // kept forever
  }
}
