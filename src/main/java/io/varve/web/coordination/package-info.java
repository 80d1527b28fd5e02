/** The HTTP API of locks and queues. */
@NullMarked
package io.varve.web.coordination;

import org.jspecify.annotations.NullMarked;
