/** Tests the EVM from outside, with the clients and the tools of Ethereum. */
@NullMarked
package io.varve.evm.clients;

import org.jspecify.annotations.NullMarked;
