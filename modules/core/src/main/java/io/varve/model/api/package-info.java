/** The types that the API of {@link io.varve.embedded} shares with the engine. */
@NullMarked
package io.varve.model.api;

import org.jspecify.annotations.NullMarked;
