/** Varve and the embedded stores that it is compared with, behind one interface, and their data. */
@NullMarked
package io.varve.bench.stores;

import org.jspecify.annotations.NullMarked;
