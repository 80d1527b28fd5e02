/** The bytes of log records, of their batches, and of the values in them. */
@NullMarked
package io.varve.log.codec;

import org.jspecify.annotations.NullMarked;
