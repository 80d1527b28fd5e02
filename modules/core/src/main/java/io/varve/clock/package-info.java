/** The time of the store, which does not follow steps of the system clock. */
@NullMarked
package io.varve.clock;

import org.jspecify.annotations.NullMarked;
