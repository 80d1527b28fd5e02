/** The commands {@code tuning} and {@code scale}: fixed work on stores with different settings. */
@NullMarked
package io.varve.bench.tuning;

import org.jspecify.annotations.NullMarked;
