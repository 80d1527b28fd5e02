/**
 * Creates the beans of the application, and starts and stops them. No other package depends on this
 * package. {@code StoreConfiguration} builds the store.
 */
@NullMarked
package io.varve.config;

import org.jspecify.annotations.NullMarked;
