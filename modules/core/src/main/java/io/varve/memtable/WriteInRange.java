package io.varve.memtable;

import io.varve.model.Key;

/**
 * A recent write to a key of a range.
 *
 * @param key the key; of a deleted range, the first that the two ranges may have in common
 * @param revision the revision of the write
 * @param isCertain whether it changed the key; a deleted range may have had no key there
 */
public record WriteInRange(Key key, long revision, boolean isCertain) {}
