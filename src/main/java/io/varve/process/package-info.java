/** Setup of the server's process: carrier threads, signals and the exit status. */
@NullMarked
package io.varve.process;

import org.jspecify.annotations.NullMarked;
