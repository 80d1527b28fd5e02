/** The bounds of the tables that the server keeps for its callers, and how callers share them. */
@NullMarked
package io.varve.model.capacity;

import org.jspecify.annotations.NullMarked;
