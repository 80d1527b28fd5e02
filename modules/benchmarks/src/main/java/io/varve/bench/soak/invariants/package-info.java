/** The models of the keys of a soak test, which check every response. */
@NullMarked
package io.varve.bench.soak.invariants;

import org.jspecify.annotations.NullMarked;
