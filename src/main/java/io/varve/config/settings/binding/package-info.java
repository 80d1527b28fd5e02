/** Reads the raw settings before binding, and validates their values during binding. */
@NullMarked
package io.varve.config.settings.binding;

import org.jspecify.annotations.NullMarked;
