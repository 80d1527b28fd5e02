/**
 * Rejects parameters, headers and bodies that an endpoint does not declare, and limits the size of
 * bodies.
 */
@NullMarked
package io.varve.web.input;

import org.jspecify.annotations.NullMarked;
