/** A load generator that speaks HTTP, or the protocol of a peer, and checks every response. */
@NullMarked
package io.varve.bench.http;

import org.jspecify.annotations.NullMarked;
