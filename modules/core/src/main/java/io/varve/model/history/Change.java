package io.varve.model.history;

import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.Value;
import org.jspecify.annotations.Nullable;

/**
 * The latest state of a key that was written after some revision.
 *
 * @param value its value, or null if it was deleted
 * @param revision the revision of the commit that last wrote or deleted it
 */
public record Change(Key key, @Nullable Value value, Revision revision) {}
