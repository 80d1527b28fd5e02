/** The client, the starter and the Testcontainers module, used from another project. */
@NullMarked
package io.varve.libraries;

import org.jspecify.annotations.NullMarked;
