/** The requests, responses and leases behind the API. This package is not part of the API. */
@NullMarked
package io.varve.client.internal;

import org.jspecify.annotations.NullMarked;
