/**
 * The API for embedding Varve in a Java program. {@link io.varve.embedded.Varve#open} opens a store
 * in a directory.
 *
 * <p>The public API of {@code varve-core} is this package, and three types of {@code
 * io.varve.model}: {@link io.varve.model.StoreException}, {@link io.varve.model.ErrorCode} and
 * {@link io.varve.model.Durability}. <b>All other packages and types are internal.</b> The internal
 * types are public only for Varve's own modules, and can change without notice.
 */
@NullMarked
package io.varve.embedded;

import org.jspecify.annotations.NullMarked;
