/** Setup of the server's process: carrier threads, signals, the exit status and the AOT cache. */
@NullMarked
package io.varve.process;

import org.jspecify.annotations.NullMarked;
