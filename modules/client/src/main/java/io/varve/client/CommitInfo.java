package io.varve.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * When a commit was made, by whom, and why.
 *
 * @param revision the revision of the commit
 * @param time the time of the commit
 * @param author the principal that made it; null if it had none, or if the caller may read none of
 *     its keys
 * @param message its message, or null
 * @param isInLog whether the commit log still has it. If not, its changes lack the keys whose
 *     history is pruned or erased
 */
public record CommitInfo(
    long revision,
    Instant time,
    @Nullable String author,
    @Nullable String message,
    boolean isInLog) {}
