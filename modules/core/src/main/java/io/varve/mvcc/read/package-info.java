/**
 * Reads at a revision. {@link io.varve.mvcc.read.SnapshotManager} opens snapshots, which merge the
 * memtables with the flushed versions; {@link io.varve.mvcc.read.CommitReader} reads whole commits.
 */
@NullMarked
package io.varve.mvcc.read;

import org.jspecify.annotations.NullMarked;
