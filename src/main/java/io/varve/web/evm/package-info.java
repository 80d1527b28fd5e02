/** Serves the JSON-RPC of a chain over HTTP. Loaded only if {@code varve.evm.enabled} is true. */
@NullMarked
package io.varve.web.evm;

import org.jspecify.annotations.NullMarked;
