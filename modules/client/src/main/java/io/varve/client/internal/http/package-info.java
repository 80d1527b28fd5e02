/** Connections, retries and the choice of a node. This package is not part of the API. */
@NullMarked
package io.varve.client.internal.http;

import org.jspecify.annotations.NullMarked;
