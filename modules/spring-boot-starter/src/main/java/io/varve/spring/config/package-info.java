/** Imports configuration from Varve, and keeps it current while the application runs. */
@NullMarked
package io.varve.spring.config;

import org.jspecify.annotations.NullMarked;
