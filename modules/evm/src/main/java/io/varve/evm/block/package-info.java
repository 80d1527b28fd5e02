/**
 * Executes whole blocks on a {@link io.varve.evm.machine.WorldState}: the system calls, the
 * transactions in parallel, their receipts, and simulations with overrides. Knows nothing of the
 * store.
 */
@NullMarked
package io.varve.evm.block;

import org.jspecify.annotations.NullMarked;
