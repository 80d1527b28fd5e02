/**
 * The MVCC memtable: the versions that are not flushed, in the heap. {@link
 * io.varve.memtable.MemTables} is the entry point. This package does not depend on where and how
 * versions are flushed.
 */
@NullMarked
package io.varve.memtable;

import org.jspecify.annotations.NullMarked;
