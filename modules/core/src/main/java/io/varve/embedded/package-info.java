/**
 * Varve as a library. {@link io.varve.embedded.Varve#open} opens a store in a directory.
 *
 * <p>The public API of {@code varve-core} is this package, and three types of {@code
 * io.varve.model}: {@link io.varve.model.StoreException}, {@link io.varve.model.ErrorCode} and
 * {@link io.varve.model.Durability}. <b>All other packages and types are internal.</b> They are
 * public only for Varve's own modules, and change without notice.
 */
@NullMarked
package io.varve.embedded;

import org.jspecify.annotations.NullMarked;
