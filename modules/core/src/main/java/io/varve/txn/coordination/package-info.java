/** Locks and queues: their rows, their leases, and the requests that wait for them. */
@NullMarked
package io.varve.txn.coordination;

import org.jspecify.annotations.NullMarked;
