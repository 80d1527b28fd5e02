/**
 * Garbage collection: prunes the versions that neither retention nor a snapshot needs, trims the
 * commit log, and compacts SST files. {@link io.varve.mvcc.gc.GarbageCollector} is the entry point.
 */
@NullMarked
package io.varve.mvcc.gc;

import org.jspecify.annotations.NullMarked;
