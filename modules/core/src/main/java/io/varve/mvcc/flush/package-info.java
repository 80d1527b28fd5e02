/** Writes memtables to SST files. {@link io.varve.mvcc.flush.Flusher} is the entry point. */
@NullMarked
package io.varve.mvcc.flush;

import org.jspecify.annotations.NullMarked;
