/**
 * The calls of interactive transactions, which span several requests, and the report of conflicts.
 * Keys, ranges and operations have the same form as in {@code web.data}.
 *
 * <p>Begin at {@code TransactionsController}.
 */
@NullMarked
package io.varve.web.transactions;

import org.jspecify.annotations.NullMarked;
