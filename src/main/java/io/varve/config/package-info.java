/**
 * Wires everything: explicit beans, start and stop. Nothing depends on it. {@code
 * StoreConfiguration} builds the store.
 */
@NullMarked
package io.varve.config;

import org.jspecify.annotations.NullMarked;
