/**
 * The command line: {@code java -jar varve.jar <command>}. It is a client of the HTTP API and
 * starts neither Spring nor a store.
 *
 * <p>Begin at {@link io.varve.cli.Cli}.
 */
@NullMarked
package io.varve.cli;

import org.jspecify.annotations.NullMarked;
