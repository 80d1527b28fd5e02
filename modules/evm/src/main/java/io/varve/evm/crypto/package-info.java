/** The hash function and the elliptic curves of Ethereum. */
@NullMarked
package io.varve.evm.crypto;

import org.jspecify.annotations.NullMarked;
