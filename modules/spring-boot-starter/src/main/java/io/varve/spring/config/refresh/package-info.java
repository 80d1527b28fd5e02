/**
 * Checks a change of the properties, and applies it to the environment and the beans of a running
 * application. This package is not an API: its types are public only for the parent package.
 */
@NullMarked
package io.varve.spring.config.refresh;

import org.jspecify.annotations.NullMarked;
