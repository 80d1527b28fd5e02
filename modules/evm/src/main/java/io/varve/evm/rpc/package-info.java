/**
 * Ethereum's JSON-RPC for a chain, without a transport. Begin with {@link
 * io.varve.evm.rpc.JsonRpc}; docs/use/evm-rpc.md lists the methods, errors and limits.
 */
@NullMarked
package io.varve.evm.rpc;

import org.jspecify.annotations.NullMarked;
