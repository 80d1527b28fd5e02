/** Ethereum's Merkle-Patricia trie: the roots in a block header, and proofs of state. */
@NullMarked
package io.varve.evm.trie;

import org.jspecify.annotations.NullMarked;
