/**
 * The Ethereum Virtual Machine from Shanghai to Osaka, written from the Yellow Paper and the EIPs.
 * {@link io.varve.evm.machine.Evm} is the entry point. It reads a {@link
 * io.varve.evm.machine.WorldState} and returns changes; it knows nothing of how they are stored.
 *
 * <p>From the outside in: {@code TransactionValidator} refuses a transaction, {@code
 * StateTransition} buys its gas and settles it, {@code CallStack} runs its messages, and {@code
 * Interpreter} runs the code of one message. {@code JournaledState} holds what the transaction has
 * changed, and can undo it.
 *
 * <p>Gas bounds time and memory. No instruction reads, copies or allocates before it has paid. Maps
 * whose keys a contract chooses have comparable keys, so that colliding hash codes cost logarithmic
 * time.
 */
@NullMarked
package io.varve.evm.machine;

import org.jspecify.annotations.NullMarked;
