/** The output of commands, their errors and their exit codes. */
@NullMarked
package io.varve.cli.output;

import org.jspecify.annotations.NullMarked;
