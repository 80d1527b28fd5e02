/** The command {@code varve check}, which verifies a data directory while no service runs. */
@NullMarked
package io.varve.offline;

import org.jspecify.annotations.NullMarked;
