/** Serves the static files of the web console. */
@NullMarked
package io.varve.web.console;

import org.jspecify.annotations.NullMarked;
