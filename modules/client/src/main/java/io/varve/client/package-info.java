/**
 * The Java client for Varve's HTTP API. The client does not depend on any class of the server.
 * Besides the JDK, it needs only Jackson and Apache HttpClient.
 *
 * <p>Start with {@link io.varve.client.VarveClient}.
 */
@NullMarked
package io.varve.client;

import org.jspecify.annotations.NullMarked;
