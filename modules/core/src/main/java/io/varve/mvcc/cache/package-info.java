/** The read cache: the newest flushed versions of keys, in memory outside the heap. */
@NullMarked
package io.varve.mvcc.cache;

import org.jspecify.annotations.NullMarked;
