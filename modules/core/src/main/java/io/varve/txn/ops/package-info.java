/** Conditional transactions in one request: their conditions, operations and results. */
@NullMarked
package io.varve.txn.ops;

import org.jspecify.annotations.NullMarked;
