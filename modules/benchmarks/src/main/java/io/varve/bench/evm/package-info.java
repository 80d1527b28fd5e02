/** Measures the EVM beside other development chains. */
@org.jspecify.annotations.NullMarked
package io.varve.bench.evm;
