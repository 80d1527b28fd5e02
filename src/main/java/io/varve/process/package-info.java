/** Setup of the server's process: carrier threads, generated beans, signals and the exit status. */
@NullMarked
package io.varve.process;

import org.jspecify.annotations.NullMarked;
