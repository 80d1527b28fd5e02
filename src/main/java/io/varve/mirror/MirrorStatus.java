package io.varve.mirror;

import io.varve.model.MirrorPosition;
import org.jspecify.annotations.Nullable;

/**
 * The status of a mirror at one moment.
 *
 * @param reason why the mirror is not following; empty while it is following
 * @param position the position of the mirror, or null if it has not begun
 * @param lagMs how far the range is behind its source, in milliseconds; without a connection, the
 *     time since the range was last up to date; null if unknown
 * @param commits commits of the source that were applied since the start
 * @param changes keys that those commits changed
 * @param copies how often the whole range was compared since the start
 */
public record MirrorStatus(
    MirrorSettings settings,
    MirrorState state,
    String reason,
    @Nullable MirrorPosition position,
    @Nullable Long lagMs,
    long commits,
    long changes,
    long copies) {}
