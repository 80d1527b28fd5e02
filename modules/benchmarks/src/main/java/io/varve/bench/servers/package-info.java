/** Compares Varve with other servers, and with an empty servlet, at single puts and gets. */
@NullMarked
package io.varve.bench.servers;

import org.jspecify.annotations.NullMarked;
