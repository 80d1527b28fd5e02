/**
 * The API for embedding Varve in a Java program. {@link io.varve.embedded.Varve#open} opens a store
 * in a directory.
 *
 * <p>The public API of {@code varve-core} is this package and {@link io.varve.model.api}. The
 * module exports no other package. The other packages can change without notice.
 */
@NullMarked
package io.varve.embedded;

import org.jspecify.annotations.NullMarked;
