/** The change index, which tells which keys the flushed commits have changed. */
@NullMarked
package io.varve.mvcc.index;

import org.jspecify.annotations.NullMarked;
