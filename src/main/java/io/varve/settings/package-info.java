/** Knows the names of Varve's settings, and finds them in the sources of an environment. */
@NullMarked
package io.varve.settings;

import org.jspecify.annotations.NullMarked;
