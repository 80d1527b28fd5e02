/**
 * The Java client. It knows the HTTP API and none of the server's classes; besides the JDK, it
 * needs only Jackson and Apache HttpComponents Core.
 *
 * <p>Begin at {@link io.varve.client.VarveClient}.
 */
@NullMarked
package io.varve.client;

import org.jspecify.annotations.NullMarked;
