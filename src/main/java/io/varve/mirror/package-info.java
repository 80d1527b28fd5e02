/** Mirrors: ranges of this store that replicate ranges of other stores. */
@NullMarked
package io.varve.mirror;

import org.jspecify.annotations.NullMarked;
