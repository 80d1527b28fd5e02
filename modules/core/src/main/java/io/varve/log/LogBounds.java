package io.varve.log;

/**
 * The range of revisions that a log holds.
 *
 * @param base the revision of the last record before the first one here; 0 if there was none
 * @param first the revision of the first record, or 0 if the log is empty; a lower bound where the
 *     first record is damaged
 * @param last the revision of the last record; {@code base} if the log is empty
 * @param durable the newest revision that is known to be on stable storage
 * @param lastTimeMs the time of the last record, or of the one at {@code base}; ms since 1970
 */
public record LogBounds(long base, long first, long last, long durable, long lastTimeMs) {}
