/**
 * The bounds of what the server keeps in memory and for its callers, and how callers share them.
 */
@NullMarked
package io.varve.model.capacity;

import org.jspecify.annotations.NullMarked;
