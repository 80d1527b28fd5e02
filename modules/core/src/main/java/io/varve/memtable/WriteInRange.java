package io.varve.memtable;

import io.varve.model.Key;

/**
 * A recent write to a key of a range.
 *
 * @param key the key; for a deleted range, the first key that the two ranges may have in common
 * @param revision the revision of the write
 * @param isCertain whether the write certainly changed the key; a deleted range may have contained
 *     no existing key
 */
public record WriteInRange(Key key, long revision, boolean isCertain) {}
