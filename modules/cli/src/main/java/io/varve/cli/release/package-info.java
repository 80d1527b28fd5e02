/** Releases of configuration: a directory, its plan, and the answers of the running instances. */
@NullMarked
package io.varve.cli.release;

import org.jspecify.annotations.NullMarked;
