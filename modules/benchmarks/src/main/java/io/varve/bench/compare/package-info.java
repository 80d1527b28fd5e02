/** The command {@code compare}: the same workloads on Varve and on RocksDB. */
@NullMarked
package io.varve.bench.compare;

import org.jspecify.annotations.NullMarked;
