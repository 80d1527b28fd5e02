/**
 * The settings as Spring Boot binds them, their defaults, and their conversion to the plain
 * settings of each layer. The {@code @param} text of a component is its entry in the reference.
 */
@NullMarked
package io.varve.config.properties;

import org.jspecify.annotations.NullMarked;
