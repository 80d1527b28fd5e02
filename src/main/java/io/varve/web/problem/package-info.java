/** Writes all error responses, as RFC 9457 problem details. */
@NullMarked
package io.varve.web.problem;

import org.jspecify.annotations.NullMarked;
