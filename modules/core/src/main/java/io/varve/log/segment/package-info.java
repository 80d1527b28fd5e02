/**
 * The commit log in segment files: appending, syncing, reading, recycling and recovery. {@link
 * io.varve.log.segment.SegmentedCommitLog} is the entry point.
 */
@NullMarked
package io.varve.log.segment;

import org.jspecify.annotations.NullMarked;
