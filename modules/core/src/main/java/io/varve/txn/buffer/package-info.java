/** The writes and reads that a transaction has collected before it commits. */
@NullMarked
package io.varve.txn.buffer;

import org.jspecify.annotations.NullMarked;
