package io.varve.mvcc.idempotency;

import io.varve.model.IdempotencyRecord;

/**
 * An idempotency record with the revision and time of its commit.
 *
 * @param record the stored record
 * @param revision the revision of the commit that stored it; if that commit wrote nothing else,
 *     readers see the same state as at the previous revision
 * @param timeMs the time of that commit, in milliseconds since 1970
 */
public record CommittedIdempotencyRecord(IdempotencyRecord record, long revision, long timeMs) {
  /** When the record expires, in milliseconds since 1970. */
  public long keptUntilMs() {
    long untilMs = timeMs + record.keepMs();
    return untilMs < timeMs ? Long.MAX_VALUE : untilMs; // never expires
  }
}
