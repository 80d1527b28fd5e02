/** Holds and tags, which keep revisions readable. */
@NullMarked
package io.varve.mvcc.holds;

import org.jspecify.annotations.NullMarked;
