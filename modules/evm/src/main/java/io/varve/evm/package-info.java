/**
 * A chain of Ethereum blocks in a range of the store. A block is one commit, so the state at a
 * block is the store at a revision. {@link io.varve.evm.Chain} is the entry point; {@code
 * Sequencer} writes, {@link io.varve.evm.ChainView} reads, and {@code ChainKeys} lists the keys.
 */
@NullMarked
package io.varve.evm;

import org.jspecify.annotations.NullMarked;
