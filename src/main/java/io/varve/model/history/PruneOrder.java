package io.varve.model.history;

import io.varve.model.KeyRanges;

/**
 * A prune that was requested with a rule of its own. The rule was turned into revisions then, so it
 * never reaches a version that is written or superseded later.
 *
 * @param number counts the orders that a cluster has logged; 0 for one that is not logged
 * @param keys the keys that it touches
 * @param keepVersions newest versions of a key that stay in any case
 * @param cutoff the last revision that was old enough
 * @param upTo the flushed revision at that time; later versions are ignored
 */
public record PruneOrder(long number, KeyRanges keys, int keepVersions, long cutoff, long upTo) {}
