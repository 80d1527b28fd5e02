/**
 * The store in use, with the services on top of it. It is opened at the start, opened again after
 * an error, and replaced by a restore. {@link io.varve.store.StoreManager} does that, and {@link
 * io.varve.store.MvccTransactionManager} runs reads and transactions on the store in use.
 */
@NullMarked
package io.varve.store;

import org.jspecify.annotations.NullMarked;
