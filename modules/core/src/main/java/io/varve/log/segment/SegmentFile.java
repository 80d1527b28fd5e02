package io.varve.log.segment;

import org.jspecify.annotations.Nullable;

/**
 * A segment file that a start has found and that is part of the log.
 *
 * @param header its header
 * @param size bytes of its file
 * @param problem why what lies between it and the segment before it is not there; null if nothing
 *     does, or if it is the first
 */
record SegmentFile(SegmentHeader header, long size, @Nullable String problem) {}
