/** The state and the statistics of a store, as status, health and metrics report them. */
@NullMarked
package io.varve.model.status;

import org.jspecify.annotations.NullMarked;
