/**
 * The soak test: it runs in parts, each of them a row of equal laps on the store of the part
 * before. See modules/fault-tests/README.md.
 */
@NullMarked
package io.varve.faults.soak;

import org.jspecify.annotations.NullMarked;
