/** What all benchmarks share: the runner, its results and tables, and the means of measuring. */
@NullMarked
package io.varve.bench.measure;

import org.jspecify.annotations.NullMarked;
