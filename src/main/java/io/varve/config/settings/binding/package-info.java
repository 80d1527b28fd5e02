/** Reads settings before they are bound, and checks their values while they are bound. */
@NullMarked
package io.varve.config.settings.binding;

import org.jspecify.annotations.NullMarked;
