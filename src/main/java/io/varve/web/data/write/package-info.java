/**
 * Runs the write of a request exactly once, and sends its response. {@link
 * io.varve.web.data.write.WriteExecutor} is the entry point.
 */
@NullMarked
package io.varve.web.data.write;

import org.jspecify.annotations.NullMarked;
