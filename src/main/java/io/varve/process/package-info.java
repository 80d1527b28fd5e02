/** Setup of the server's process: signals, the exit status and the AOT cache. */
@NullMarked
package io.varve.process;

import org.jspecify.annotations.NullMarked;
