/**
 * Tracers that record what a transaction does: its instructions, its calls, or the state that it
 * accesses. Each tracer serves one execution on one thread, and is bounded in memory.
 */
@NullMarked
package io.varve.evm.trace;

import org.jspecify.annotations.NullMarked;
