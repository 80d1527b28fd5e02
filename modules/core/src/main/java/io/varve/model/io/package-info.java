/** Changes of files that survive a power failure. Every layer may use them. */
@NullMarked
package io.varve.model.io;

import org.jspecify.annotations.NullMarked;
