/** Replaces files as a whole, and prepares YAML files for their parser. */
@NullMarked
package io.varve.cli.files;

import org.jspecify.annotations.NullMarked;
