/** Varve and RocksDB behind one interface, and the data that both get. */
@NullMarked
package io.varve.bench.stores;

import org.jspecify.annotations.NullMarked;
