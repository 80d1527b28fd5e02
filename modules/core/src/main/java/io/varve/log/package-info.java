/**
 * The commit log: the records of commits in the order in which they were made. {@link
 * io.varve.log.CommitLog} is the entry point. {@code io.varve.log.segment} stores the log in files,
 * and {@link io.varve.log.DeferredCommitLog} writes records only when a flush needs them.
 *
 * <p>These packages know nothing of how a store keeps its versions, except for the bytes of a
 * value, which are the same in the log and in the SST files: see {@code
 * io.varve.log.codec.VersionValueCodec}.
 */
@NullMarked
package io.varve.log;

import org.jspecify.annotations.NullMarked;
