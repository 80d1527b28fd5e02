/** Compares the digests of all stores, and repairs a store that differs or is corrupt. */
@NullMarked
package io.varve.cluster.consistency;

import org.jspecify.annotations.NullMarked;
