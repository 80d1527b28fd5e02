/** Converts the data of earlier releases that a server cannot recognize by itself. */
@NullMarked
package io.varve.cli.migration;

import org.jspecify.annotations.NullMarked;
