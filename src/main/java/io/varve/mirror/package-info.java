/** Mirrors: ranges of this store that are kept equal to ranges of other stores. */
@NullMarked
package io.varve.mirror;

import org.jspecify.annotations.NullMarked;
