/** The commands {@code tuning} and {@code adaptive-batch}: fixed work under different settings. */
@NullMarked
package io.varve.bench.tuning;

import org.jspecify.annotations.NullMarked;
