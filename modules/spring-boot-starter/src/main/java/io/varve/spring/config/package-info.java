/**
 * Imports configuration from Varve, and keeps that configuration up to date while the application
 * runs.
 */
@NullMarked
package io.varve.spring.config;

import org.jspecify.annotations.NullMarked;
