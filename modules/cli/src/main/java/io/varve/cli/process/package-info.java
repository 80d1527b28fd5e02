/** The processes that a command starts. */
@NullMarked
package io.varve.cli.process;

import org.jspecify.annotations.NullMarked;
