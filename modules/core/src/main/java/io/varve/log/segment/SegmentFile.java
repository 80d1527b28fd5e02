package io.varve.log.segment;

import org.jspecify.annotations.Nullable;

/**
 * A segment file that was found at startup and belongs to the log.
 *
 * @param header the header of the segment
 * @param size the size of the file in bytes
 * @param problem why records are missing between the previous segment and this segment; null if no
 *     record is missing, or if this is the first segment
 */
record SegmentFile(SegmentHeader header, long size, @Nullable String problem) {}
