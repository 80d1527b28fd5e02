/** The command {@code mixed}: writers and probes beside busy readers. */
@NullMarked
package io.varve.bench.mixed;

import org.jspecify.annotations.NullMarked;
