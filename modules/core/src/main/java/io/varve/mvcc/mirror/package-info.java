/** The ranges that are mirrored from other stores. */
@NullMarked
package io.varve.mvcc.mirror;

import org.jspecify.annotations.NullMarked;
