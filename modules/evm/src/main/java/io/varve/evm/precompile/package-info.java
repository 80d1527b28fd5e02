/** The precompiled contracts: their addresses, their gas, and the layout of their input. */
@NullMarked
package io.varve.evm.precompile;

import org.jspecify.annotations.NullMarked;
