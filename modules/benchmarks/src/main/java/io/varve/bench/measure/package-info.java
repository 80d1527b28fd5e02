/** What all benchmarks share: options, directories, measurements and report files. */
@NullMarked
package io.varve.bench.measure;

import org.jspecify.annotations.NullMarked;
