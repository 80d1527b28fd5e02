/** The store under a soak test: embedded in this process, or a service reached over HTTP. */
@NullMarked
package io.varve.bench.soak.store;

import org.jspecify.annotations.NullMarked;
