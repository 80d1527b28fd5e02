package io.varve.mirror;

import io.varve.model.MirrorPosition;
import org.jspecify.annotations.Nullable;

/**
 * The status of a mirror at one moment.
 *
 * @param reason why it does not follow; empty while it does
 * @param position how far it is, or null if it has not begun
 * @param lagMs how far the range is behind its source, in milliseconds; since it was up to date
 *     last, where it has no connection; null where it is unknown
 * @param commits commits of the source that were applied since the start
 * @param changes keys that they changed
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
