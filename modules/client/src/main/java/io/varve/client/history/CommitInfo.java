package io.varve.client.history;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Describes when a commit was made, by whom, and why.
 *
 * @param revision the revision of the commit
 * @param time the time of the commit
 * @param author the principal that made the commit; null if the commit has no author, or if the
 *     caller may not read any key of the commit
 * @param message the message of the commit, or null if it has no message
 */
public record CommitInfo(
    long revision, Instant time, @Nullable String author, @Nullable String message) {}
