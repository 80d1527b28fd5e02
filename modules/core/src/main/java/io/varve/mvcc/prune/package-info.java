/**
 * Removes the versions that neither retention nor a snapshot needs, trims the commit log, and
 * compacts SST files. {@link io.varve.mvcc.prune.Pruner} is the entry point.
 */
@NullMarked
package io.varve.mvcc.prune;

import org.jspecify.annotations.NullMarked;
