/** Limits the requests in progress: their number, their bytes, and their long-running work. */
@NullMarked
package io.varve.web.limits;

import org.jspecify.annotations.NullMarked;
