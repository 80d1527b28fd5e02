/**
 * The methods of Ethereum's JSON-RPC on a {@link io.varve.evm.Chain}, and those of a dev chain.
 * {@link io.varve.evm.methods.EthereumMethods} lists them.
 */
@NullMarked
package io.varve.evm.methods;

import org.jspecify.annotations.NullMarked;
