/**
 * Transactions: isolation, conflict detection, limits and retries, over the multi-version store.
 * {@link io.varve.txn.StoreTransactionManager} is the entry point. Every commit passes through
 * {@code Committer}. The order of commits, group commit and durability are in {@code
 * io.varve.commit} and {@code io.varve.log}.
 */
@NullMarked
package io.varve.txn;

import org.jspecify.annotations.NullMarked;
