/** Compares Varve with other servers, each through its usual Java client. */
@NullMarked
package io.varve.bench.servers;

import org.jspecify.annotations.NullMarked;
