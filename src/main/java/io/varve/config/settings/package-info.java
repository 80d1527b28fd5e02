/**
 * The settings as Spring Boot binds them, their defaults, and their conversion to the plain
 * settings of each layer. The {@code @param} text of a component is its entry in the reference.
 * Unknown and removed settings are reported before anything is bound.
 */
@NullMarked
package io.varve.config.settings;

import org.jspecify.annotations.NullMarked;
