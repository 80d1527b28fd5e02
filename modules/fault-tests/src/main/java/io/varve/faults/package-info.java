/** The commands of {@code fault-tests.jar}, which check Varve under faults and over long runs. */
@NullMarked
package io.varve.faults;

import org.jspecify.annotations.NullMarked;
