/**
 * The commit log: the records of commits in the order in which they were made. {@link
 * io.varve.log.CommitLog} is the entry point. {@code io.varve.log.segment} stores the log in files,
 * and {@link io.varve.log.DeferredCommitLog} stores only what a flush needs.
 *
 * <p>These packages know nothing of how a store keeps its versions, except for the bytes of a
 * value, which are the same in both: see {@code io.varve.log.codec.VersionValueCodec}.
 */
@NullMarked
package io.varve.log;

import org.jspecify.annotations.NullMarked;
