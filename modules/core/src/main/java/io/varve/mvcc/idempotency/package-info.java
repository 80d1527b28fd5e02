/** The idempotency records of requests and transactions, and their limits. */
@NullMarked
package io.varve.mvcc.idempotency;

import org.jspecify.annotations.NullMarked;
