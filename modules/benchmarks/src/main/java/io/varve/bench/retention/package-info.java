/** Measures what retention costs in disk space, throughput and reads. */
@NullMarked
package io.varve.bench.retention;

import org.jspecify.annotations.NullMarked;
