/** Determines the server and the credentials for a command, and explains failed connections. */
@NullMarked
package io.varve.cli.connection;

import org.jspecify.annotations.NullMarked;
