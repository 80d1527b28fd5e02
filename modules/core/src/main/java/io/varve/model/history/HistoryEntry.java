package io.varve.model.history;

import io.varve.model.Revision;
import io.varve.model.Value;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One version in the history of a key.
 *
 * @param revision the revision of the commit that wrote it
 * @param time when that commit was made; may be rounded down to the second if the revision is below
 *     the pruned-to revision
 * @param value the value, or null if the commit deleted the key
 * @param attribution the author and the message of that commit, or null
 */
public record HistoryEntry(
    Revision revision, Instant time, @Nullable Value value, @Nullable Attribution attribution) {}
