/** The command {@code varve check}, which verifies a data directory while no service runs. */
@NullMarked
package io.varve.check;

import org.jspecify.annotations.NullMarked;
