/** Where a command connects to, with which credentials, and what to try if that fails. */
@NullMarked
package io.varve.cli.connection;

import org.jspecify.annotations.NullMarked;
