/** The scheduling of virtual threads: the number of carriers, and waits that keep a carrier. */
@NullMarked
package io.varve.carrier;

import org.jspecify.annotations.NullMarked;
