package io.varve.client.history;

import io.varve.client.VarveEntry;
import io.varve.client.VarveKey;
import org.jspecify.annotations.Nullable;

/**
 * A key whose existence, value, content type or expiry differs between two states of the store.
 *
 * @param key the key
 * @param before the key's entry in the earlier state, or null if the key was added
 * @param after the key's entry in the later state, or null if the key was removed
 */
public record KeyDifference(
    VarveKey key, @Nullable VarveEntry before, @Nullable VarveEntry after) {}
