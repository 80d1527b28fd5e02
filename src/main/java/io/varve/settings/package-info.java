/**
 * Checks and adapts the environment of Spring before anything is bound: unknown, renamed and
 * removed settings, and the settings of Spring Boot that the API depends on. {@code ValueCheck}
 * checks the values while they are bound.
 */
@NullMarked
package io.varve.settings;

import org.jspecify.annotations.NullMarked;
