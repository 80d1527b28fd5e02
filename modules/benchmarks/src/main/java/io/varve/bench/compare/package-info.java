/** The command {@code compare}: the same workloads on Varve and on other embedded stores. */
@NullMarked
package io.varve.bench.compare;

import org.jspecify.annotations.NullMarked;
