/** Measures the continuous backup of a server, and its restore, beside {@code rclone}. */
@NullMarked
package io.varve.bench.backup;

import org.jspecify.annotations.NullMarked;
