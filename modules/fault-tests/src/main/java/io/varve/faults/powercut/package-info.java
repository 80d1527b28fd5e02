/** Simulated power cuts under real file systems, and the check of what survives them. */
@NullMarked
package io.varve.faults.powercut;

import org.jspecify.annotations.NullMarked;
