/**
 * Transactions: isolation, conflict detection, limits and retries, over the multi-version store.
 * {@link io.varve.txn.MvccTransactionManager} is the entry point, and {@link
 * io.varve.txn.StoreTransactionManager} implements it. Every commit passes through {@code
 * Committer}. The order of commits, group commit and durability are in {@code io.varve.commit} and
 * {@code io.varve.log}.
 */
@NullMarked
package io.varve.txn;

import org.jspecify.annotations.NullMarked;
