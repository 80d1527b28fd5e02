package io.varve.client;

import org.jspecify.annotations.Nullable;

/**
 * A key whose existence, value, content type or expiry differs between two states.
 *
 * @param key the key
 * @param before its entry in the earlier state; null if it was added
 * @param after its entry in the later state; null if it was removed
 */
public record KeyDifference(
    VarveKey key, @Nullable VarveEntry before, @Nullable VarveEntry after) {}
