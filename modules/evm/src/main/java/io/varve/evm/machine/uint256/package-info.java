/** Allocation-free arithmetic on 256-bit words that are stored in an array of longs. */
@NullMarked
package io.varve.evm.machine.uint256;

import org.jspecify.annotations.NullMarked;
