/** The rows of locks and queues. */
@NullMarked
package io.varve.mvcc.coordination;

import org.jspecify.annotations.NullMarked;
