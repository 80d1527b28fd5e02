/** Replaces files as a whole. */
@NullMarked
package io.varve.cli.files;

import org.jspecify.annotations.NullMarked;
