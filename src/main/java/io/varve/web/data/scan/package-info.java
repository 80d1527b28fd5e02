/** The endpoints that read many entries: ranges as pages or as a stream, counts, and history. */
@NullMarked
package io.varve.web.data.scan;

import org.jspecify.annotations.NullMarked;
