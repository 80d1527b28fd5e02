/**
 * The limits on the data that the server keeps in memory and for its callers, and the rules by
 * which callers share these limits.
 */
@NullMarked
package io.varve.model.capacity;

import org.jspecify.annotations.NullMarked;
